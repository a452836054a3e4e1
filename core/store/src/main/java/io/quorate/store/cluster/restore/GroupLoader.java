package io.quorate.store.cluster.restore;

import static io.quorate.base.InvariantException.require;

import io.quorate.api.errors.Failure;
import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.MachineHead;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RevisionFloor;
import io.quorate.store.storage.mvcc.RevisionGap;
import org.jspecify.annotations.Nullable;

/// Fills the store of a restored group with [LoadPart]s. Each part takes effect once, and no part
/// takes effect after the final one. In a restored cluster, this class also advances a store to its
/// [RevisionFloor].
public final class GroupLoader {
  public static final Subject<GroupLoader> SUBJECT =
      new Subject<>(GroupLoader.class, GroupLoader::new);

  /// The command that loads one part of a snapshot. It needs no authority, because no client sees
  /// its effect before the restore is finished.
  public static final CommandType LOAD_PART =
      SUBJECT
          .ofNodes(31, "LoadPart", LoadPart.CODEC::decode)
          .withKeys(LoadPart.class)
          .changes(GroupLoader::apply);

  /// The command that ends the open [RevisionGap] of a restored cluster's store. Its request is the
  /// revision floor, at which the revisions continue. Only the first such command takes effect.
  public static final CommandType CONTINUE_AT =
      SUBJECT.ofNodes(44, "ContinueAtFloor", Command::number).runs(GroupLoader::continueAt);

  private final ApplyContext context;
  private final Keys keys;
  private final Leases leases;
  private LoadProgress progress;

  private GroupLoader(ApplyContext context) {
    this.context = context;
    this.keys = context.keys();
    this.leases = context.get(Leases.class);
    this.progress = LoadProgress.RECORD.get(context.stored(), LoadProgress.NOTHING);
  }

  /// Writes one [LoadPart] to the restored store, and first raises the store's feature level to
  /// `HOMES` if it is lower. A group cannot raise its level in the usual way before it serves
  /// clients. Raising it here is safe, because `default` begins a restore only if all nodes support
  /// the level.
  private @Nullable Failure apply(LoadPart part) {
    var storage = context.storage();
    var before = storage.revisions();
    if (has(part)) {
      return null;
    } else if (!isNext(part, before.newest())) {
      return Failure.PART_OUT_OF_ORDER;
    }
    if (!context.hasLevel(FeatureLevel.HOMES)) {
      storage.setFeatureLevel(FeatureLevel.HOMES.number());
    }
    var loaded = load(part, before);
    require(loaded.newest() >= before.newest(), "a restore went from %s to %s", before, loaded);
    setRevisions(loaded);
    context.updateKind();
    return null;
  }

  private void continueAt(long floor) {
    var before = context.storage().revisions();
    if (before.gap().isOpen() && floor > before.newest()) {
      setRevisions(before.continuedAt(floor));
      context.observers().tell(WriteObserver.class, WriteObserver::onReplace);
    }
  }

  /// Sets the revisions of the restored store. A group that is the log of a user's state machine
  /// gets no revision gap, because the clients that run the machine must be able to resume at any
  /// revision. Such a client notices a restore instead from the cluster or the group being a
  /// different one.
  private void setRevisions(Meta.Revisions restored) {
    var storage = context.storage();
    var revisions =
        restored.hasGap() && isLogOfMachine() ? restored.with(RevisionGap.NONE) : restored;
    long level = revisions.neededLevel(storage.featureLevel());
    if (level > storage.featureLevel()) {
      storage.setFeatureLevel(level);
    }
    storage.setRevisions(revisions);
  }

  private boolean isLogOfMachine() {
    return keys.live(MachineHead.KEY, Keys.NEWEST) != null;
  }

  public LoadProgress progress() {
    return progress;
  }

  /// Whether a part is a repetition: the store has loaded it already, or the restore is complete.
  public boolean has(LoadPart part) {
    return progress.isComplete() || part.index() < progress.parts();
  }

  /// Whether a part is the next one to load, and continues the history of a store whose newest
  /// revision is `newest`.
  private boolean isNext(LoadPart part, long newest) {
    long mod = newest;
    int sub = progress.lastSub();
    for (var change : part.changes()) {
      var version = change.version();
      if (version.mod() < mod || (version.mod() == mod && version.sub() <= sub)) {
        return false;
      }
      mod = version.mod();
      sub = version.sub();
    }
    var end = part.end();
    return part.index() == progress.parts() && (end == null || end.revisions().newest() >= mod);
  }

  /// Writes the leases and key changes of a part to the store.
  ///
  /// @param part a part that has passed [#isNext]
  /// @return the store's revisions afterwards
  private Meta.Revisions load(LoadPart part, Meta.Revisions before) {
    var memtable = context.memtable();
    for (var lease : part.leases()) {
      leases.load(lease.id(), lease.ttlSeconds());
    }
    long newest = before.newest();
    int lastSub = progress.lastSub();
    for (var change : part.changes()) {
      change.addTo(context);
      newest = change.version().mod();
      lastSub = change.version().sub();
    }
    var end = part.end();
    progress = new LoadProgress(part.index() + 1, lastSub, end != null);
    LoadProgress.RECORD.set(memtable, progress);
    return end == null ? new Meta.Revisions(newest, before.compacted()) : revisionsAt(end);
  }

  private Meta.Revisions revisionsAt(LoadPart.End end) {
    long newest = end.revisions().newest();
    return end.markCompacted() && !isLogOfMachine()
        ? new Meta.Revisions(newest, newest)
        : end.revisions();
  }
}
