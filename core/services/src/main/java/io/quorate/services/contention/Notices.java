package io.quorate.services.contention;

import io.quorate.base.Bytes;
import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import io.quorate.node.requests.Callback;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.notice.Notice;
import io.quorate.store.etcd.notice.NoticeCommands;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Publishes notices (claims on keys, and pauses of writes) in a group's log, and keeps the notices
/// that are in force on this node.
public final class Notices {
  /// A claim ends after this time, because its node may have died.
  static final long CLAIM_NANOS = 2_000_000_000;

  private final Scheduler node;
  private final Group<Outcome> group;

  /// The [Hold] of each notice that is in force, by the log position of the notice.
  private final Map<Long, Hold> holds = new TreeMap<>();

  private final Map<Hold, Footprint> claims = new LinkedHashMap<>();
  private final List<Hold> pauses = new ArrayList<>();

  /// The pauses that hold back only transactions that would lock keys in this group.
  private final List<Hold> lockPauses = new ArrayList<>();

  private Consumer<Hold> pauseListener = pause -> {};

  Notices(Scheduler node, Group<Outcome> group, KvStore store) {
    this.node = node;
    this.group = group;
    store.observe(Notice.Observer.class, this::onNotice);
  }

  /// Publishes a notice, without any guarantee that it arrives.
  ///
  /// @return an action that releases the notice
  public Runnable publish(Notice notice) {
    return publish(notice, group::propose);
  }

  /// Like [#publish(Notice)], for any group.
  ///
  /// @param proposer proposes an encoded command in that group
  public static Runnable publish(Notice notice, BiConsumer<Bytes, Callback<Outcome>> proposer) {
    var needed = new Hold();
    Consumer<Outcome> releaseLater =
        outcome -> {
          if (outcome instanceof Outcome.Done done) {
            var release = encode(new Notice.Release(done.position()));
            needed.after(() -> proposer.accept(release, Callback.ignored()));
          }
        };
    proposer.accept(encode(notice), Callback.of(releaseLater, _ -> {}));
    return needed::end;
  }

  private static Bytes encode(Notice notice) {
    return Command.of(NoticeCommands.ANNOUNCE, Notice.CODEC.encode(notice)).encode();
  }

  private void onNotice(long position, Notice notice) {
    switch (notice) {
      case Notice.Claim(var keys) -> claims.put(begin(position, CLAIM_NANOS), keys);
      case Notice.Pause(long nanos) -> pauseListener.accept(begin(position, nanos));
      case Notice.GroupPause(long nanos, boolean stopsWrites) ->
          add(begin(position, nanos), stopsWrites ? pauses : lockPauses);
      case Notice.Release(long released) -> endAfter(0, released);
    }
  }

  private Hold begin(long position, long nanos) {
    var hold = new Hold();
    holds.put(position, hold);
    endAfter(nanos, position);
    return hold;
  }

  private void endAfter(long nanos, long position) {
    node.after(
        nanos,
        () -> {
          var hold = holds.remove(position);
          if (hold != null) {
            claims.remove(hold);
            hold.end();
          }
        });
  }

  /// Returns the pauses and the claims that a new transaction has to wait for before it locks keys.
  /// A *claim* keeps new transactions from locking the keys of a request that is already waiting
  /// for locks.
  ///
  /// @param keys is called only if there are claims
  public List<Hold> beforeLocking(Supplier<Footprint> keys) {
    var all = new ArrayList<>(pauses);
    all.addAll(lockPauses);
    if (!claims.isEmpty()) {
      var wanted = keys.get();
      claims.forEach((claim, claimed) -> {
        if (claimed.conflictsWith(wanted)) {
          all.add(claim);
        }
      });
    }
    return all;
  }

  /// Sets the listener that is told of each pause for a backup in this group's log, and that passes
  /// the pause on to all groups.
  public void onPause(Consumer<Hold> listener) {
    pauseListener = listener;
  }

  /// Adds a pause, which delays the new writes of this group until the pause ends.
  public void add(Hold pause) {
    add(pause, pauses);
  }

  private static void add(Hold pause, List<Hold> to) {
    to.add(pause);
    pause.after(() -> to.remove(pause));
  }

  /// The pauses that a new write has to wait for.
  public List<Hold> pauses() {
    return pauses.isEmpty() ? List.of() : List.copyOf(pauses);
  }
}
