package io.quorate.services.directory;

import io.quorate.api.quorate.LeaderEvent;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Group;
import io.quorate.node.settings.Protocols;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;

/// The latest changes of leader that this node has seen, in all its groups.
public final class LeaderHistory {
  private static final int KEPT = 1_000;
  private static final int SHOWN = 100;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private record Entry(long at, int group, LeaderEvent event) {
    boolean has(ElectionEvent.Reason reason) {
      return event.getReason().equals(reason.name());
    }

    boolean continues(Entry before) {
      return event.getLeader().equals(before.event.getLeader())
          && event.getProtocol().equals(before.event.getProtocol());
    }
  }

  private final Deque<Entry> newestFirst = new ArrayDeque<>();

  /// Records an election event in the history. Refused votes and the start of a consensus machine
  /// are ignored, because they change no leader.
  ///
  /// @param names returns the name of a member
  public void add(
      long now,
      Group<?> group,
      String groupName,
      ElectionEvent event,
      Function<ReplicaId, String> names) {
    var era = group.replica().era();
    var protocol = Protocols.named(era.protocol());
    var shown =
        LeaderEvent.newBuilder()
            .setGroup(groupName)
            .setDescription(event.describe(names, protocol::describeTerm))
            .setProtocol(era.protocol())
            .setEra(era.number());
    if (event instanceof ElectionEvent.HandedOver || event instanceof ElectionEvent.Relieved) {
      shown.setReason("BALANCE");
    } else if (event instanceof ElectionEvent.DiskFull
        || event instanceof ElectionEvent.ToLeaderZone
        || event instanceof ElectionEvent.ToFaster
        || event instanceof ElectionEvent.ToBetterConnected
        || event instanceof ElectionEvent.ToNearer) {
      shown.setReason(ElectionEvent.Reason.TRANSFER.name());
    } else if (event instanceof ElectionEvent.LeaderChanged(var leadership, var cause)
        && cause.reason() != ElectionEvent.Reason.STARTED) {
      var leader = leadership.leader();
      shown
          .setReason(cause.reason().name())
          .setCause(cause.describe(names))
          .setTerm(protocol.describeTerm(leadership.term()))
          .setLeader(leader == null ? "" : names.apply(leader));
    } else {
      return;
    }
    keep(new Entry(now, group.number(), shown.build()));
  }

  /// Adds an entry, unless a new era has only named the leader and the protocol of the one before.
  /// The end of that era is then forgotten too, because each change of members has several.
  private void keep(Entry entry) {
    if (entry.has(ElectionEvent.Reason.NAMED)) {
      var earlier =
          newestFirst.stream().filter(each -> each.group == entry.group).limit(2).toList();
      var ends =
          earlier.stream().takeWhile(each -> each.has(ElectionEvent.Reason.ERA_ENDED)).toList();
      if (earlier.size() > ends.size() && entry.continues(earlier.get(ends.size()))) {
        ends.forEach(newestFirst::removeFirstOccurrence);
        return;
      }
    }
    newestFirst.addFirst(entry);
    if (newestFirst.size() > KEPT) {
      newestFirst.removeLast();
    }
  }

  /// Returns the latest changes of leader, newest first.
  ///
  /// @param isShown tells, for the number of a group, whether the group's events are included
  List<LeaderEvent> latest(long now, IntPredicate isShown) {
    return newestFirst.stream()
        .filter(entry -> isShown.test(entry.group))
        .limit(SHOWN)
        .map(entry ->
            entry.event.toBuilder().setAgeMillis((now - entry.at) / NANOS_PER_MILLI).build())
        .toList();
  }
}
