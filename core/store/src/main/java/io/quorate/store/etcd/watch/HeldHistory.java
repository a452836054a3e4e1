package io.quorate.store.etcd.watch;

import static java.util.Objects.requireNonNull;

import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The history of a store as it was at one moment. Later compactions do not change it. It keeps the
/// disk space of the compacted versions until it is released, and ends by itself when the store is
/// replaced or closed.
///
/// Only the node loop may use it.
public final class HeldHistory {
  /// A read of the held history that proceeds in steps. Between the steps, the reader thread does
  /// other work.
  public interface Walk {
    /// Returns the revision of the first changes that this walk over the history reads.
    long from();

    /// Reads the next changes, continuing where the previous step ended. Runs on the reader thread.
    ///
    /// @return whether another step follows
    boolean step(History history);

    /// Whether the caller no longer needs the walk. This is checked on the node loop before each
    /// step.
    boolean isAbandoned();
  }

  /// Is told of the end of a walk, on the loop.
  public interface Ending {
    /// Called when a walk over the history has ended.
    ///
    /// @param isComplete false if the walk was abandoned, or the store was replaced or closed
    void onEnd(boolean isComplete);
  }

  private final HeldHistories all;
  private final Revisions revisions;

  /// The walks that were started before the engine's snapshot was taken, and that wait for it.
  private final List<Reading> early = new ArrayList<>();

  private Engine.@Nullable Snapshot snapshot;
  private int readings;
  private boolean isReleased;

  HeldHistory(HeldHistories all, Revisions revisions) {
    this.all = all;
    this.revisions = revisions;
  }

  /// Whether this history has all changes of a revision, with their previous values.
  public boolean covers(long revision) {
    return !isReleased && revisions.compacted() < revision && revision <= newest();
  }

  /// The store's revision when the history was taken. A walk may find a few later revisions.
  public long newest() {
    return revisions.newest();
  }

  /// Starts a walk over the held history. Must not be called after [#release].
  ///
  /// @param ending is notified when the walk ends, but never before this method returns
  public void read(Walk walk, Ending ending) {
    var reading = new Reading(walk, ending);
    readings++;
    if (snapshot == null) {
      early.add(reading);
    } else {
      reading.runStep();
    }
  }

  /// Frees the history once the walks that have started are done. May be called repeatedly.
  public void release() {
    isReleased = true;
    all.forget(this);
    closeIfUnused();
  }

  void onSnapshot(Engine.Snapshot taken) {
    snapshot = taken;
    all.engine().retain();
    var due = List.copyOf(early);
    early.clear();
    due.forEach(Reading::proceed);
    closeIfUnused();
  }

  private void closeIfUnused() {
    if (isReleased && readings == 0 && snapshot != null) {
      snapshot.close();
      snapshot = null;
      all.engine().release(); // also lets the engine delete the files that the snapshot has kept
    }
  }

  /// A running walk. The reader thread uses it during a step, and the loop between steps.
  private final class Reading {
    private final Walk walk;
    private final Ending ending;
    private @Nullable History history;

    Reading(Walk walk, Ending ending) {
      this.walk = walk;
      this.ending = ending;
    }

    void proceed() {
      if (all.isStopped() || walk.isAbandoned()) {
        end(false);
      } else {
        runStep();
      }
    }

    void runStep() {
      var state = requireNonNull(snapshot);
      all.engine().run(all.reader(), _ -> step(state), this::onStep);
    }

    private boolean step(Engine.Snapshot state) {
      if (history == null) {
        // The engine's snapshot may already record a later compaction, but no version has been
        // purged for that compaction yet. So the history is still readable from the earlier
        // compacted revision.
        var stored = StoreView.of(state);
        var shown = new Revisions(stored.revisions().newest(), revisions.compacted());
        history = new History(new StoreView(state, stored.keys(), shown), walk.from());
      }
      return walk.step(history);
    }

    private void onStep(boolean hasMore) {
      if (hasMore) {
        proceed();
      } else {
        end(true);
      }
    }

    private void end(boolean isComplete) {
      if (history != null) {
        history.close();
      }
      readings--;
      closeIfUnused();
      ending.onEnd(isComplete);
    }
  }
}
