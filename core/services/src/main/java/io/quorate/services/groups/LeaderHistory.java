package io.quorate.services.groups;

import io.quorate.api.quorate.LeaderEvent;
import io.quorate.consensus.ElectionEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntPredicate;

/// The latest changes of leader that this node has seen, in all its groups.
final class LeaderHistory {
  private static final int KEPT = 1_000;
  private static final int SHOWN = 100;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private record Entry(long at, int group, String groupName, String reason, String description) {}

  private final Deque<Entry> newestFirst = new ArrayDeque<>();

  /// Ignores refused votes and the start of a consensus machine, which change no leader.
  void add(long now, int group, String groupName, ElectionEvent event, String description) {
    var reason =
        switch (event) {
          case ElectionEvent.LeaderChanged changed
              when changed.cause().reason() == ElectionEvent.Reason.STARTED ->
              null;
          case ElectionEvent.LeaderChanged changed -> changed.cause().reason().name();
          case ElectionEvent.HandedOver _ -> "BALANCE";
          case ElectionEvent.VoteRefused _ -> null;
        };
    if (reason != null) {
      newestFirst.addFirst(new Entry(now, group, groupName, reason, description));
    }
    if (newestFirst.size() > KEPT) {
      newestFirst.removeLast();
    }
  }

  /// @param isShown takes the number of a group
  List<LeaderEvent> latest(long now, IntPredicate isShown) {
    return newestFirst.stream()
        .filter(entry -> isShown.test(entry.group))
        .limit(SHOWN)
        .map(entry ->
            LeaderEvent.newBuilder()
                .setGroup(entry.groupName)
                .setAgeMillis((now - entry.at) / NANOS_PER_MILLI)
                .setDescription(entry.description)
                .setReason(entry.reason)
                .build())
        .toList();
  }
}
