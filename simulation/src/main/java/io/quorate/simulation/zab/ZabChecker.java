package io.quorate.simulation.zab;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.consensus.zab.Zab;
import io.quorate.consensus.zab.ZabMessage;
import io.quorate.consensus.zab.ZabRecord;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.consensus.ConsensusChecker;
import io.quorate.simulation.consensus.Member;
import io.quorate.simulation.consensus.Names;
import java.util.List;

/// Checks the invariants of Zab at every step and message, in addition to the shared ones.
public final class ZabChecker extends ConsensusChecker<ZabFold> {
  private static final Names NAMES = new Names("Z1", "C10", "C7");

  private final ZabEpochs epochs = new ZabEpochs(members, decisions);
  private final ZabHistories histories = new ZabHistories(epochs);
  private final ZabCoverage zabCoverage = new ZabCoverage(coverage);
  private final ZabRounds rounds = new ZabRounds(members, NAMES);

  public ZabChecker() {
    super(Zab.PROTOCOL, NAMES, ZabFold::new);
  }

  @Override
  protected long term(Member<ZabFold> member) {
    return member.memory().current;
  }

  @Override
  protected boolean blocksSends(JournalRecord record) {
    return record instanceof ZabRecord.Promised;
  }

  @Override
  protected void onStart(Member<ZabFold> member, Point decided) {
    member.memory().begin();
    epochs.onStart(member);
    zabCoverage.onStart(member);
  }

  @Override
  protected void onInput(Member<ZabFold> member, Input input) {
    epochs.onInput(member, input);
    rounds.onInput(member, input);
  }

  @Override
  protected void onJournal(Member<ZabFold> member, JournalRecord record) {
    if (record instanceof ZabRecord.Promised promised) {
      epochs.onJournal(member, promised);
      if (promised.accepted() > member.memory().accepted) {
        setNotLeading(member);
      }
    }
    histories.onJournal(member, (ZabRecord) record);
  }

  @Override
  protected void onSend(Member<ZabFold> member, ReplicaId to, Message said) {
    var message = (ZabMessage) said;
    check(
        members.era().isMember(to),
        "C10",
        "node %x sends a message to %s, which is not a member",
        member.node(),
        to);
    check(
        members.isVoter(member) || !(message instanceof ZabMessage.FromLeader),
        "C10",
        "observer %x sends %s",
        member.node(),
        message);
    checkEpoch(member, message);
    epochs.onSend(member, to, message);
    histories.onSend(member, message);
    rounds.onSend(member, message);
    zabCoverage.onSend(member, message);
  }

  /// Checks that the epochs in a message match the epochs in the sender's journal records (C8).
  private static void checkEpoch(Member<ZabFold> member, ZabMessage message) {
    var records = member.memory();
    boolean does =
        switch (message) {
          case ZabMessage.Notification notification -> true;
          case ZabMessage.CEpoch question -> question.acceptedEpoch() == records.accepted;
          case ZabMessage.AckEpoch answer -> answer.epoch() == records.accepted;
          case ZabMessage.AckLeader answer -> isCurrent(answer.epoch(), records);
          case ZabMessage.Ack answer -> isCurrent(answer.epoch(), records);
          case ZabMessage.Pong answer -> answer.epoch() == records.accepted;
          case ZabMessage.FromLeader said -> said.epoch() == records.accepted;
        };
    check(
        does,
        "C8",
        "node %x sends a message that its records do not support (accepted epoch %d, current epoch"
            + " %d): %s",
        member.node(),
        records.accepted,
        records.current,
        message);
  }

  private static boolean isCurrent(long epoch, ZabFold records) {
    return epoch == records.accepted && epoch == records.current;
  }

  @Override
  protected void onDecided(Member<ZabFold> member, List<Entry> entries) {
    epochs.onDecided(member);
  }

  @Override
  protected void onReadReady(Member<ZabFold> member, ReadId id, boolean atOnce) {
    rounds.onReadReady(member, id, atOnce);
  }

  @Override
  protected void onReadLost(Member<ZabFold> member, ReadId id) {
    rounds.onReadLost(member, id);
  }

  @Override
  protected void onStep(
      Member<ZabFold> member, List<Input> inputs, List<Emission> emissions, Status after) {
    zabCoverage.onStep(member, inputs, emissions, after);
    if (!member.leads()) {
      rounds.reset(member);
    }
  }

  @Override
  protected void onDurable(Member<ZabFold> member, JournalRecord record) {
    switch ((ZabRecord) record) {
      case ZabRecord.Promised promised -> {}
      case ZabRecord.History(long from, var entries) -> decisions.checkRecoverable(from);
      case ZabRecord.Truncated(long last) -> decisions.checkRecoverable(last + 1);
    }
  }

  @Override
  protected void onSent(Member<ZabFold> member, ReplicaId to, Message message) {
    epochs.onSent(member, to, (ZabMessage) message);
  }

  @Override
  protected void onCrash(Member<ZabFold> member) {
    rounds.reset(member);
  }
}
