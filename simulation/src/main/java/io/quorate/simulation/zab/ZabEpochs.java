package io.quorate.simulation.zab;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Input;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.zab.ZabMessage;
import io.quorate.consensus.zab.ZabMessage.Said;
import io.quorate.consensus.zab.ZabRecord;
import io.quorate.simulation.consensus.Decisions;
import io.quorate.simulation.consensus.Member;
import io.quorate.simulation.consensus.Members;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks epochs and their leaders. An epoch has one leader (Z1), begins with all earlier decided
/// entries (Z9), and is established only when a quorum is synchronised (Z16). A member's epochs
/// never decrease (Z13).
final class ZabEpochs {
  private record Life(long node, int number) {}

  private record Promise(long node, long epoch) {}

  /// The messages that a member has received since its last start.
  private static final class Received {
    /// For each epoch that this member has proposed, the members that have accepted it.
    final Map<Long, Set<ReplicaId>> accepted = new TreeMap<>();

    final Map<Long, Set<ReplicaId>> synchronised = new TreeMap<>();

    /// The latest epoch for which this member has received COMMIT-LD.
    long established;
  }

  private final Members<ZabFold> members;
  private final Decisions<ZabFold> decisions;
  private final Map<Long, Integer> lives = new TreeMap<>();
  private final Map<Long, Received> received = new TreeMap<>();
  private final Map<Promise, ReplicaId> promises = new LinkedHashMap<>();
  private final Map<Long, Life> leaders = new TreeMap<>();
  private final Map<Long, Point> initialEnds = new TreeMap<>();

  ZabEpochs(Members<ZabFold> members, Decisions<ZabFold> decisions) {
    this.members = members;
    this.decisions = decisions;
  }

  /// The last entry of an epoch's initial history; null if no quorum has accepted that epoch.
  @Nullable Point initialEnd(long epoch) {
    return initialEnds.get(epoch);
  }

  void onStart(Member<ZabFold> member) {
    lives.merge(member.node(), 1, Integer::sum);
    received.put(member.node(), new Received());
    var era = members.era();
    if (era.firstLeader() != null) {
      initialEnds.putIfAbsent(era.firstTerm(), new Point(era.base(), 0));
    }
  }

  private Life lifeOf(Member<ZabFold> member) {
    return new Life(member.node(), lives.getOrDefault(member.node(), 0));
  }

  private Received receivedBy(Member<ZabFold> member) {
    return received.computeIfAbsent(member.node(), node -> new Received());
  }

  void onInput(Member<ZabFold> member, Input input) {
    if (!(input instanceof Input.Received(var from, ZabMessage message))) {
      return;
    }
    var ofMember = receivedBy(member);
    switch (message) {
      case ZabMessage.AckEpoch answer when answer.promises() -> {
        add(ofMember.accepted, answer.epoch(), from);
        if (from.node() == member.node()) {
          checkPromise(member, from, answer.epoch());
        }
      }
      case ZabMessage.AckLeader answer -> add(ofMember.synchronised, answer.epoch(), from);
      case ZabMessage.Ack answer -> add(ofMember.synchronised, answer.epoch(), from);
      case ZabMessage.FromLeader said when said.said() instanceof Said.CommitLeader ->
          ofMember.established = Math.max(ofMember.established, said.epoch());
      default -> {}
    }
  }

  private static void add(Map<Long, Set<ReplicaId>> to, long epoch, ReplicaId who) {
    to.computeIfAbsent(epoch, e -> new TreeSet<>()).add(who);
  }

  /// Z13: epochs never decrease, and the current epoch is never above the accepted one. A member
  /// enters an epoch only after its history contains the epoch's initial history.
  void onJournal(Member<ZabFold> member, ZabRecord.Promised record) {
    var before = member.memory();
    check(
        record.accepted() >= record.current()
            && record.accepted() >= before.accepted
            && record.current() >= before.current,
        "Z13",
        "node %x journals %s after accepted epoch %d, current %d",
        member.node(),
        record,
        before.accepted,
        before.current);
    var initialEnd = initialEnds.get(record.current());
    check(
        record.current() == before.current || initialEnd == null || before.holds(initialEnd),
        "Z13",
        "node %x enters epoch %d, but lacks entry %s of its initial history",
        member.node(),
        record.current(),
        initialEnd);
  }

  void onSend(Member<ZabFold> member, ReplicaId to, ZabMessage message) {
    switch (message) {
      case ZabMessage.AckLeader answer when to.node() == member.node() ->
          onDiscovered(member, answer.epoch());
      case ZabMessage.FromLeader said -> {
        boolean discovers =
            said.said() instanceof Said.NewEpoch || said.said() instanceof Said.Ping;
        if (!discovers && !leaders.containsKey(said.epoch())) {
          onDiscovered(member, said.epoch());
        }
        check(
            discovers || lifeOf(member).equals(leaders.get(said.epoch())),
            "Z1",
            "node %x sends %s in epoch %d, but no quorum has accepted it as the leader",
            member.node(),
            said.said(),
            said.epoch());
        if (said.said() instanceof Said.CommitLeader) {
          checkEstablished(member, said.epoch());
        }
      }
      default -> {}
    }
  }

  /// Z1: a member accepts only one leader per epoch, also after restarts.
  void onSent(Member<ZabFold> member, ReplicaId to, ZabMessage message) {
    if (message instanceof ZabMessage.AckEpoch answer && answer.promises()) {
      checkPromise(member, to, answer.epoch());
    }
  }

  private void checkPromise(Member<ZabFold> member, ReplicaId to, long epoch) {
    var before = promises.putIfAbsent(new Promise(member.node(), epoch), to);
    check(
        before == null || before.equals(to),
        "Z1",
        "node %x accepts epoch %d for two leaders: %s and %s",
        member.node(),
        epoch,
        before,
        to);
  }

  /// Checks a leader that has completed discovery. A quorum must have accepted its epoch, which
  /// must have no other leader (Z1). Its history must contain all entries that earlier epochs
  /// decided (Z9).
  private void onDiscovered(Member<ZabFold> member, long epoch) {
    var accepted = receivedBy(member).accepted.getOrDefault(epoch, Collections.emptySet());
    check(
        members.isNamedLeader(member, epoch) || members.quorum().elects(accepted::contains),
        "Z1",
        "node %x leads epoch %d, but only %s have accepted it",
        member.node(),
        epoch,
        accepted);
    var life = lifeOf(member);
    var before = leaders.putIfAbsent(epoch, life);
    check(
        before == null || before.equals(life),
        "Z1",
        "epoch %d is led by %s and %s",
        epoch,
        before,
        life);
    decisions
        .after(member.decided())
        .forEach((index, decision) ->
            check(
                decision.term() >= epoch || member.memory().holds(index, decision.entry()),
                "Z9",
                "node %x leads epoch %d without the decided entry %d",
                member.node(),
                epoch,
                index));
    initialEnds.put(epoch, member.memory().last());
  }

  /// Checks that an epoch is really established: a quorum has entered it, and durably holds its
  /// initial history (Z16).
  private void checkEstablished(Member<ZabFold> member, long epoch) {
    var synchronised = receivedBy(member).synchronised.getOrDefault(epoch, Collections.emptySet());
    check(
        members.isNamedLeader(member, epoch) || members.quorum().decides(synchronised::contains),
        "Z16",
        "node %x considers epoch %d established, but only %s are synchronised",
        member.node(),
        epoch,
        synchronised);
  }

  /// Z16: a member delivers entries only after it knows that its epoch is established.
  void onDecided(Member<ZabFold> member) {
    long epoch = member.memory().current;
    if (lifeOf(member).equals(leaders.get(epoch))) {
      checkEstablished(member, epoch);
    } else {
      long established = receivedBy(member).established;
      check(
          established == epoch,
          "Z16",
          "node %x delivers entries in epoch %d, but the latest epoch known to be established is"
              + " %d",
          member.node(),
          epoch,
          established);
    }
  }
}
