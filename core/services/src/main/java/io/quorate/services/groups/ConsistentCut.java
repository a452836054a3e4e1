package io.quorate.services.groups;

import static java.util.Objects.requireNonNull;

import io.quorate.node.Callback;
import io.quorate.node.Countdown;
import io.quorate.node.Node;
import io.quorate.services.etcd.GroupServices;
import io.quorate.store.command.Notice;
import io.quorate.store.request.Outcome;
import io.quorate.store.snapshot.StoreSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Takes snapshots of all groups that show the same moment. It works like a transaction that reads
/// all keys:
///
/// 1. Take a snapshot of each group that has none, or has changed.
/// 2. When all snapshots exist, run a barrier in each group. Confirm that the group still has the
///    revision of its snapshot, and no prepared writes.
///
/// If all groups confirm, the snapshots show the moment between the two steps. Otherwise the steps
/// are repeated while all nodes pause new writes. The pause only helps to succeed: the result does
/// not depend on it.
final class ConsistentCut {
  private static final long SECOND = 1_000_000_000;

  /// The maximum length of each pause. They are shorter than the usual timeouts of clients.
  private static final List<Long> PAUSES = List.of(2 * SECOND, 4 * SECOND, 4 * SECOND);

  /// Writes run for this time between two pauses.
  private static final long REST_NANOS = SECOND;

  /// After this time without a write, the writes from before the pause have probably ended.
  private static final long QUIET_NANOS = SECOND / 100;

  private static final long TIMEOUT_NANOS = 60 * SECOND;

  record Part(String group, StoreSnapshot snapshot) {}

  private final Node<Outcome> node;
  private final GroupServices ofDefault;
  private final GroupKeeper groups;
  private final Consumer<List<Part>> then;
  private final Consumer<String> failed;

  /// By the number of the group.
  private final TreeMap<Integer, Part> parts = new TreeMap<>();

  private int pauses;
  private long pausedUntil;
  private Runnable resume = () -> {};
  private boolean isOver;

  /// @param then takes the snapshots, with that of `default` first, and has to close them
  /// @param failed takes the reason if there is no cut
  ConsistentCut(
      GroupServices ofDefault,
      GroupKeeper groups,
      Consumer<List<Part>> then,
      Consumer<String> failed) {
    this.node = ofDefault.served().node();
    this.ofDefault = ofDefault;
    this.groups = groups;
    this.then = then;
    this.failed = failed;
  }

  void begin() {
    node.after(TIMEOUT_NANOS, () -> fail("the snapshots were not ready within a minute"));
    // The snapshots also need recent leases, which have no revision.
    Countdown.forAll(
        List.copyOf(groups.all()), this::barrier, () -> groups.whenCurrent(this::take));
  }

  private void barrier(GroupServices group, Runnable done) {
    group
        .group()
        .barrier(
            Callback.of(
                index -> done.run(),
                why -> {
                  if (isDeleted(group)) {
                    done.run();
                  } else {
                    fail("this node did not reach a leader of group " + group.name());
                  }
                }));
  }

  private boolean isDeleted(GroupServices group) {
    return !groups.exists(group.number());
  }

  private void take() {
    if (isOver) {
      return;
    } else if (!groups.isComplete()) {
      fail("this node lacks groups while it joins or leaves the cluster: use another node");
      return;
    }
    for (int number : List.copyOf(parts.keySet())) {
      var group = groups.numbered(number);
      if (group == null || !isUnchanged(group)) {
        requireNonNull(parts.remove(number)).snapshot.close();
      }
    }
    var all = List.copyOf(groups.all());
    var missing = all.stream().filter(group -> !parts.containsKey(group.number())).toList();
    Countdown.forAll(missing, this::take, () -> confirm(all));
  }

  private void take(GroupServices group, Runnable done) {
    group
        .store()
        .snapshot(
            node.members().cluster(),
            snapshot -> {
              if (isOver) {
                snapshot.close();
              } else {
                parts.put(group.number(), new Part(group.name(), snapshot));
                done.run();
              }
            });
  }

  private boolean isUnchanged(GroupServices group) {
    var part = parts.get(group.number());
    return part != null
        && part.snapshot.revision() == group.store().revision()
        && part.snapshot.groups().equals(group.store().groups());
  }

  private static boolean hasPreparedWrites(GroupServices group) {
    return group.store().transactions().hasPreparedWrites();
  }

  private boolean confirms(GroupServices group) {
    return !isDeleted(group) && isUnchanged(group) && !hasPreparedWrites(group);
  }

  private void confirm(List<GroupServices> all) {
    if (!matchesDirectory()) {
      groups.whenCurrent(this::take);
    } else if (all.size() == 1) {
      succeed();
    } else if (!all.stream().allMatch(this::confirms)) {
      retry();
    } else {
      var answers = new ArrayList<Boolean>();
      Countdown.forAll(
          all,
          (group, done) ->
              barrier(
                  group,
                  () -> {
                    answers.add(confirms(group));
                    done.run();
                  }),
          () -> {
            if (answers.contains(false)) {
              retry();
            } else {
              succeed();
            }
          });
    }
  }

  /// Whether the snapshot of `default` lists exactly the other groups that have a snapshot.
  private boolean matchesDirectory() {
    var listed = parts.firstEntry().getValue().snapshot.groups().groups();
    return listed.size() == parts.size() - 1
        && listed.stream().allMatch(entry -> parts.containsKey(entry.number()));
  }

  private void retry() {
    if (isOver) {
      return;
    }
    if (pauses == 0) {
      pause();
    } else if (node.now() < pausedUntil) {
      takeWhenQuiet();
    } else if (pauses < PAUSES.size()) {
      resume.run();
      node.after(REST_NANOS, this::pause);
    } else {
      fail(
          "writes or transactions did not pause: check that all nodes run version 0.3.0 or later,"
              + " and see quorate txn list");
    }
  }

  private void pause() {
    if (!isOver) {
      long nanos = PAUSES.get(pauses++);
      pausedUntil = node.now() + nanos;
      resume = ofDefault.notices().publish(new Notice.Pause(nanos));
      takeWhenQuiet();
    }
  }

  private void takeWhenQuiet() {
    long before = sumOfRevisions();
    node.after(
        QUIET_NANOS,
        () -> {
          if (sumOfRevisions() == before
              && groups.all().stream().noneMatch(ConsistentCut::hasPreparedWrites)) {
            take();
          } else {
            retry();
          }
        });
  }

  private long sumOfRevisions() {
    return groups.all().stream().mapToLong(group -> group.store().revision()).sum();
  }

  private void succeed() {
    if (!isOver) {
      var taken = List.copyOf(parts.values());
      parts.clear();
      close();
      then.accept(taken);
    }
  }

  private void fail(String why) {
    if (!isOver) {
      close();
      failed.accept(why);
    }
  }

  /// Lets writes continue, and closes the snapshots that were not passed on. No callback follows.
  void close() {
    isOver = true;
    resume.run();
    parts.values().forEach(part -> part.snapshot.close());
    parts.clear();
  }
}
