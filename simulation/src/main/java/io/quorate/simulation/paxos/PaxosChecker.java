package io.quorate.simulation.paxos;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.consensus.paxos.MultiPaxos;
import io.quorate.consensus.paxos.PaxosMessage;
import io.quorate.consensus.paxos.PaxosRecord;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.consensus.ConsensusChecker;
import io.quorate.simulation.consensus.Member;
import io.quorate.simulation.consensus.Names;
import java.util.List;

/// Checks the invariants of Multi-Paxos at every step and message, in addition to the shared ones.
public final class PaxosChecker extends ConsensusChecker<PaxosFold> {
  private static final Names NAMES = new Names("P1", "C10", "P12");

  private final PaxosProposals proposals = new PaxosProposals(members, coverage);
  private final AcceptorChecks sends = new AcceptorChecks(proposals);
  private final PaxosRounds rounds = new PaxosRounds(members, NAMES);

  public PaxosChecker() {
    super(MultiPaxos.PROTOCOL, NAMES, PaxosFold::new);
  }

  @Override
  protected long term(Member<PaxosFold> member) {
    return member.memory().promised.number();
  }

  @Override
  protected boolean blocksSends(JournalRecord record) {
    return record instanceof PaxosRecord.Promised;
  }

  @Override
  protected void onStart(Member<PaxosFold> member, Point decided) {
    proposals.onStart(member);
  }

  @Override
  protected void onInput(Member<PaxosFold> member, Input input) {
    proposals.onInput(member, input);
    rounds.onInput(member, input);
  }

  @Override
  protected void onJournal(Member<PaxosFold> member, JournalRecord record) {
    AcceptorChecks.onJournal(member, (PaxosRecord) record);
    if (record instanceof PaxosRecord.Promised(var ballot)) {
      setNotLeading(member);
      proposals.onPromised(member, ballot);
    }
  }

  @Override
  protected void onSend(Member<PaxosFold> member, ReplicaId to, Message said) {
    var message = (PaxosMessage) said;
    check(
        members.era().isMember(to),
        "C10",
        "node %x sends a message to %s, which is not a member",
        member.node(),
        to);
    check(
        members.isVoter(member) || !isForVoters(message),
        "C10",
        "learner %x sends %s",
        member.node(),
        message);
    sends.onSend(member, message);
    proposals.onSend(member, message);
    rounds.onSend(member, message);
  }

  private static boolean isForVoters(PaxosMessage message) {
    return switch (message) {
      case PaxosMessage.AskSilent ask -> true;
      case PaxosMessage.Prepare prepare -> true;
      case PaxosMessage.Promise promise -> true;
      case PaxosMessage.Accepted accepted -> true;
      case PaxosMessage.OfLeader ofLeader -> true;
      default -> false;
    };
  }

  @Override
  protected void onDecided(Member<PaxosFold> member, List<Entry> entries) {
    entries.forEach(entry -> proposals.onDecided(member, entry));
  }

  @Override
  protected void onLeading(Member<PaxosFold> member, long term) {
    proposals.onLeading(member);
  }

  @Override
  protected void onReadReady(Member<PaxosFold> member, ReadId id, boolean atOnce) {
    if (!members.era().options().leaderlessReads()) {
      rounds.onReadReady(member, id, atOnce);
    }
  }

  @Override
  protected void onReadLost(Member<PaxosFold> member, ReadId id) {
    rounds.onReadLost(member, id);
  }

  @Override
  protected void onStep(
      Member<PaxosFold> member, List<Input> inputs, List<Emission> emissions, Status after) {
    long promised = member.memory().promised.number();
    check(
        after.leadership().term() >= promised,
        "P2",
        "node %x is in ballot %d, but its records say %d",
        member.node(),
        after.leadership().term(),
        promised);
    if (!member.leads()) {
      rounds.reset(member);
    }
  }

  @Override
  protected void onDurable(Member<PaxosFold> member, JournalRecord record) {
    proposals.onDurable(member, (PaxosRecord) record);
    if (record instanceof PaxosRecord.Accepted(var ballot, var entries)) {
      decisions.checkRecoverable(entries.getFirst().index());
    }
  }

  @Override
  protected void onSent(Member<PaxosFold> member, ReplicaId to, Message message) {
    proposals.onSent(member, (PaxosMessage) message);
  }

  @Override
  protected void onCrash(Member<PaxosFold> member) {
    rounds.reset(member);
  }
}
