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
import org.jspecify.annotations.Nullable;

/// The state of one group in a replay.
public final class ReplayedGroup {
  private final int number;
  private final String name;
  private final KvStore store;
  private final WorkQueue work;
  private final TailReplay tail;

  /// The era of the next entry. Only its members' batches take effect.
  private Era era;

  private long lastRevision = Long.MAX_VALUE;
  private long revisionBefore;

  /// @param first the era of a store that has applied nothing; null for `default`, whose base
  ///   follows an entry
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

  /// Drops all commands after the one that reaches a revision.
  void endAt(long revision) {
    lastRevision = revision;
  }

  boolean hasEnded() {
    return store.revision() >= lastRevision;
  }

  /// The revision before the last command. One command of a tree may write several.
  long revisionBefore() {
    return revisionBefore;
  }

  private boolean dropsNextCommand() {
    revisionBefore = hasEnded() ? revisionBefore : store.revision();
    return hasEnded();
  }

  void apply(Entry entry) {
    work.await(done -> tail.run(List.of(entry), era, done));
    if (entry.payload() instanceof Payload.StopSign(var next) && next.number() > era.number()) {
      era = next;
    }
  }

  /// Applies a command that the log lacks. No entry may follow.
  void append(Command command) {
    work.await(done -> tail.append(command.encode(), done));
  }

  /// Lets the store finish its work in the background.
  public void settle() {
    store.flush();
    work.drain();
  }

  WorkQueue work() {
    return work;
  }
}
