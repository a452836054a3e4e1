package io.quorate.simulation.raft;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.consensus.raft.Raft;
import io.quorate.consensus.raft.RaftMessage;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.consensus.ConsensusChecker;
import io.quorate.simulation.consensus.Member;
import io.quorate.simulation.consensus.Names;
import java.util.List;

/// Checks the invariants of Raft at every step and message, in addition to the shared ones.
public final class RaftChecker extends ConsensusChecker<RaftFold> {
  private static final Names NAMES = new Names("R1", "R14", "R11");

  private final RaftElections elections = new RaftElections(members, leaderships, coverage);
  private final RaftLogs logs = new RaftLogs(coverage);
  private final RaftRounds rounds = new RaftRounds(members, NAMES);
  private final RaftDecisions decisionChecks = new RaftDecisions(decisions);
  private final RaftStatus statuses = new RaftStatus(members);

  public RaftChecker() {
    super(Raft.PROTOCOL, NAMES, RaftFold::new);
  }

  @Override
  protected long term(Member<RaftFold> member) {
    return member.memory().term;
  }

  @Override
  protected boolean blocksSends(JournalRecord record) {
    return record instanceof RaftRecord.Hard;
  }

  @Override
  protected void onStart(Member<RaftFold> member, Point decided) {
    member.memory().adoptTermOf(decided);
    decisionChecks.onStart(member, decided);
  }

  @Override
  protected void onInput(Member<RaftFold> member, Input input) {
    rounds.onInput(member, input);
    elections.onInput(member, input);
  }

  @Override
  protected void onCatchUp(Member<RaftFold> member, Point point) {
    logs.onCatchUp(member, point);
    decisionChecks.onCatchUp(member, point);
  }

  @Override
  protected void onEmissions(
      Member<RaftFold> member, List<Input> inputs, List<Emission> emissions) {
    for (var emission : emissions) {
      if (emission instanceof Emission.SentDurably(var to, RaftMessage.Appended answer)) {
        decisionChecks.onAppended(member, answer);
      }
    }
    elections.checkLeasedVoters(member, emissions);
  }

  @Override
  protected void onJournal(Member<RaftFold> member, JournalRecord record) {
    switch ((RaftRecord) record) {
      case RaftRecord.Hard hard -> {
        elections.onJournal(member, hard);
        if (hard.term() > member.memory().term) {
          setNotLeading(member);
        }
      }
      case RaftRecord.Log log -> logs.onJournal(member, log);
    }
  }

  @Override
  protected void onSend(Member<RaftFold> member, ReplicaId to, Message said) {
    var message = (RaftMessage) said;
    MessageChecks.onSend(member, to, message);
    elections.onSend(member, to, message);
    rounds.onSend(member, message);
  }

  @Override
  protected void onDecided(Member<RaftFold> member, List<Entry> entries) {
    decisionChecks.onDecided(member, entries);
  }

  @Override
  protected void onLeading(Member<RaftFold> member, long term) {
    elections.onLeading(member, term);
    decisionChecks.onLeading(member, term);
  }

  @Override
  protected void onReadReady(Member<RaftFold> member, ReadId id, boolean atOnce) {
    rounds.onReadReady(member, id, atOnce);
  }

  @Override
  protected void onReadLost(Member<RaftFold> member, ReadId id) {
    rounds.onReadLost(member, id);
  }

  @Override
  protected void onStep(
      Member<RaftFold> member, List<Input> inputs, List<Emission> emissions, Status after) {
    statuses.onStep(
        member, after, inputs.stream().anyMatch(input -> input instanceof Input.CaughtUp));
    if (!member.leads()) {
      rounds.reset(member);
    }
    RaftElections.checkPreVoteHasNoEffect(member, inputs, emissions);
    elections.onStep(member, inputs, after.leadership().term());
  }

  @Override
  protected void onDurable(Member<RaftFold> member, JournalRecord record) {
    if (record instanceof RaftRecord.Log log) {
      decisions.checkRecoverable(log.from());
    }
  }

  @Override
  protected void onSent(Member<RaftFold> member, ReplicaId to, Message message) {
    if (message instanceof RaftMessage.VoteAnswer(long term, boolean granted) && granted) {
      elections.onGranted(member, to, term);
    }
  }

  @Override
  protected void onCrash(Member<RaftFold> member) {
    elections.onCrash(member);
    rounds.reset(member);
    statuses.forget(member);
  }
}
