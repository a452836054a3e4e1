package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.replica.apply.ReplicaMetadata;
import io.quorate.replica.apply.TailReplay;
import io.quorate.replica.ports.WorkQueue;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.Command;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state of one group in a replay.
public final class ReplayedGroup {
  private final int number;
  private final String name;
  private final KvStore store;
  private final WorkQueue work;
  private final TailReplay tail;

  /// The era of the next entry. Only batches that a member of this era has proposed take effect.
  private Era era;

  private long lastRevision = Long.MAX_VALUE;
  private boolean isNamed;

  /// For each command of the last log entry, the revision that the store had just before that
  /// command.
  private final NavigableSet<Long> commandStarts = new TreeSet<>();

  /// Wraps the store of a group for a replay.
  ///
  /// @param first the group's first era, which is used if the store has applied nothing; null for
  ///   `default`, whose base always has an applied entry
  ReplayedGroup(int number, String name, KvStore store, @Nullable Era first, WorkQueue work) {
    var state = store.durableState();
    this.number = number;
    this.name = name;
    this.store = store;
    this.work = work;
    this.era = state.metadata().isEmpty() ? requireNonNull(first) : ReplicaMetadata.of(state).era();
    this.tail = new TailReplay(store, this::dropsNextCommand);
  }

  public int number() {
    return number;
  }

  public String name() {
    return name;
  }

  public KvStore store() {
    return store;
  }

  /// The index of the last applied entry.
  public long applied() {
    return tail.applied().index();
  }

  /// Records that the directory of groups now lists this group by name, because its restore has
  /// finished or it needed none.
  void onNamed() {
    isNamed = true;
  }

  /// Makes the replay drop all commands after the one that reaches a revision. The commands that
  /// restore the group are never dropped.
  void endAt(long revision) {
    lastRevision = revision;
  }

  boolean hasEnded() {
    return isNamed && store.revision() >= lastRevision;
  }

  /// Returns the revision that the store had before the command that wrote the given revision. This
  /// need not be the preceding revision, because one command on a ZooKeeper tree may write several
  /// revisions. The result is empty if no command of the last applied entry wrote the revision.
  OptionalLong revisionBefore(long written) {
    var start = commandStarts.lower(written);
    return start == null ? OptionalLong.empty() : OptionalLong.of(start);
  }

  private boolean dropsNextCommand() {
    commandStarts.add(store.revision());
    return hasEnded();
  }

  void apply(Entry entry) {
    commandStarts.clear();
    work.await(done -> tail.run(List.of(entry), era, done));
    if (entry.payload() instanceof Payload.StopSign(var next) && next.number() > era.number()) {
      era = next;
    }
  }

  /// Applies an extra command that is not in the archived log. No log entry may be applied after
  /// it.
  void append(Command command) {
    work.await(done -> tail.append(command.encode(), done));
  }

  /// Returns a hash of the group's whole state, after the store has finished its background work.
  public long hash() {
    store.flush();
    work.drain();
    return store.digest();
  }

  WorkQueue work() {
    return work;
  }
}
