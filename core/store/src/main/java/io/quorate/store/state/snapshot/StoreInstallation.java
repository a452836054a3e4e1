package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.replica.ports.StateMachine.Installation;
import io.quorate.replica.ports.Worker;
import io.quorate.store.cluster.directory.Directory;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.restore.LoadProgress;
import io.quorate.store.cluster.users.AuthRecords;
import io.quorate.store.cluster.users.RestoredPolicy;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.MachineHead;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.lease.Lease;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.etcd.session.StoredAnswer;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.MetaKey;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.spans.SpanCopy;
import io.quorate.store.storage.values.PointerCache;
import io.quorate.store.storage.values.ValueLog;
import org.jspecify.annotations.Nullable;

/// Fills a new engine with the pieces of an image, in the [ImageFormat] or as a [BulkImage].
public final class StoreInstallation implements Installation, ImageReader.Sink {
  /// The received changes are written to the engine in batches of `APPENDS * appendBytes` bytes,
  /// where `appendBytes` is the least size of an append to a value file. Batches are that large
  /// because each one needs an fsync.
  private static final int APPENDS = 4;

  private final Engines engines;
  private final Worker storage;
  private final String directory;
  private final ValueLog.Sizes valueFiles;
  private final PointerCache.Part pointers;

  private @Nullable Engine engine;
  private final ImageReader pieces = new ImageReader(this);

  /// The reader of all pieces if the image is a [BulkImage]; otherwise null.
  private @Nullable BulkReader bulk;

  private final SpanCopy.Reader spans = new SpanCopy.Reader();

  private Memtable changes = new Memtable();
  private long countedBytes;

  public StoreInstallation(
      Engines engines,
      Worker storage,
      String directory,
      ValueLog.Sizes valueFiles,
      PointerCache.Part pointers) {
    this.pointers = pointers;
    this.valueFiles = valueFiles;
    this.engines = engines;
    this.storage = storage;
    this.directory = directory;
  }

  @Override
  public String directory() {
    return directory;
  }

  /// Returns the [ImageReader] that has validated the pieces received so far.
  ImageReader pieces() {
    return pieces;
  }

  private Engine engine() {
    if (engine == null) {
      engines.delete(directory);
      engine = ValueLog.open(engines.open(directory), valueFiles, pointers);
    }
    return engine;
  }

  @Override
  public void add(Bytes piece) throws MalformedException {
    if (bulk == null && engine == null && !pieces.hasBegun() && BulkReader.reads(piece)) {
      engines.delete(directory);
      bulk = new BulkReader(engines, directory, valueFiles, spans);
    }
    if (bulk == null) {
      addChanges(piece);
    } else {
      bulk.add(piece);
    }
  }

  @Override
  public long bufferedBytes() {
    return bulk == null ? changes.bytes() : bulk.bufferedBytes();
  }

  @Override
  public long memoryOnlyBytes() {
    return bulk == null ? 0 : bulk.spanBytes();
  }

  /// Adds a piece in the [ImageFormat].
  void addChanges(Bytes piece) throws MalformedException {
    boolean isFirst = !pieces.hasBegun();
    pieces.add(piece);
    if (isFirst && usesValueFiles()) {
      var level = new Batch();
      Meta.putFeatureLevel(level, pieces.featureLevel());
      engine().write(level);
    }
    if (pieces.hasEnded() || changes.bytes() >= (long) APPENDS * valueFiles.appendBytes()) {
      var batch = new Batch();
      changes.addTo(batch);
      engine().write(batch);
      changes = new Memtable();
    }
  }

  private boolean usesValueFiles() {
    return FeatureLevel.VALUE_FILES.isReachedAt(pieces.featureLevel());
  }

  @Override
  public void lease(long id, long ttlSeconds) {
    lease(id, new Lease(ttlSeconds, 0));
  }

  @Override
  public void lease(long id, Lease lease) {
    Lease.put(changes, id, lease);
  }

  @Override
  public void session(long id, SessionState state) {
    SessionState.put(changes, id, state);
  }

  @Override
  public void answer(long session, long number, Settled answer) {
    StoredAnswer.put(changes, session, number, answer);
  }

  @Override
  public void transaction(TransactionRecord record) {
    TransactionRecord.put(changes, record);
  }

  @Override
  public void auth(Bytes key, Bytes value) {
    AuthRecords.put(changes, key, value);
  }

  @Override
  public void change(Version version, Bytes key, Bytes keyValue) {
    changes.add(version, keyValue, superseded(key, version));
    countedBytes += version.countedBytes();
  }

  /// Returns the live version that a change supersedes in the engine. The result is null if the
  /// change has created its key, or if the unwritten batch has an earlier change of that key.
  private @Nullable Version superseded(Bytes key, Version version) {
    return version.version() == 1 || changes.newest(key) != null
        ? null
        : new EngineKeys(engine()).live(key, Keys.NEWEST);
  }

  @Override
  public Durable finish() throws MalformedException {
    if (bulk != null) {
      engine = ValueLog.open(bulk.finish(), valueFiles, pointers);
      return Meta.applied(engine);
    }
    var head = pieces.end();
    var batch = new Batch();
    Meta.putApplied(batch, head.at());
    Leases.LESSORSHIP.set(changes, head.lessorship());
    if (head.leaseTicks() > 0) {
      Leases.TICKS.set(changes, head.leaseTicks());
    }
    Meta.putOrigin(batch, head.origin());
    Meta.putFeatureLevel(batch, head.featureLevel());
    putGroups(head.groups());
    head.alarms().forEach(alarm -> Alarms.put(changes, alarm, true));
    head.nodes().forEach(node -> Directory.put(changes, node.id(), node));
    if (head.plan().hasBegun()) {
      Directory.PLAN.set(changes, head.plan());
    }
    if (!head.loadProgress().equals(LoadProgress.NOTHING)) {
      LoadProgress.RECORD.set(changes, head.loadProgress());
    }
    if (!head.following().equals(Following.NONE)) {
      Following.RECORD.set(changes, head.following());
    }
    if (FeatureLevel.ACCOUNTS.isReachedAt(head.featureLevel())) {
      Meta.putCountedBytes(batch, countedBytes);
    }
    finish(head, head.revisions(), batch);
    return head.at();
  }

  /// Whether the received store is the log of a user's state machine, which shows in its
  /// `MachineHead` key.
  boolean holdsMachine() {
    return new EngineKeys(engine()).live(MachineHead.KEY, Keys.NEWEST) != null;
  }

  /// Turns the state into the initial state of a new cluster, without the nodes, the sessions and
  /// the log position of the old one.
  ///
  /// @param revisions the revisions of the new store
  /// @param origin identifies this initial state
  /// @param groups the other groups with which the cluster begins
  void finishAsNewCluster(Meta.Revisions revisions, long origin, GroupDirectory groups)
      throws MalformedException {
    var head = pieces.end();
    var batch = new Batch();
    Meta.putOrigin(batch, origin);
    SessionRemoval.from(engine());
    restartLeases();
    boolean hasPolicy = RestoredPolicy.fromSnapshot(engine(), groups::exists);
    // The store keeps the image's feature level if it has users, value files, or a directory of
    // groups, because earlier versions must not open such a store.
    boolean needsLevel = hasPolicy || usesValueFiles() || !groups.equals(GroupDirectory.EMPTY);
    Meta.putFeatureLevel(batch, revisions.neededLevel(needsLevel ? head.featureLevel() : 0));
    putGroups(groups);
    finish(head, revisions, batch);
  }

  /// Gives each restored lease its full TTL again, because the renewals after the snapshot are
  /// lost.
  private void restartLeases() {
    Lease.RECORDS.forEach(
        engine(),
        (key, lease) -> {
          if (lease.start() > 0) {
            lease(MetaKey.numberIn(key, 0), lease.ttlSeconds());
          }
        });
  }

  private void putGroups(GroupDirectory groups) {
    if (!groups.equals(GroupDirectory.EMPTY)) {
      Directory.GROUPS.set(changes, groups);
    }
  }

  private void finish(ImageFormat.Head head, Meta.Revisions revisions, Batch batch) {
    changes.addTo(batch);
    Meta.putRevisions(batch, revisions);
    Meta.putPurgeProgress(batch, Meta.PurgeProgress.upTo(head.revisions().compacted()));
    engine().write(batch);
    engine().sync();
  }

  /// Whether the image is a [BulkImage], which only a replica sends.
  public boolean isInBulk() {
    return bulk != null;
  }

  /// The spans (counts of live keys) that arrived with the image.
  public SpanCopy.Reader spans() {
    return spans;
  }

  /// Hands over the filled engine. The caller has to release it.
  public SharedEngine take() {
    var filled = engine();
    return new SharedEngine(engines, storage, directory, filled);
  }

  @Override
  public void abandon() {
    storage.run(
        () -> {
          if (bulk != null) {
            bulk.close();
          }
          if (engine != null) {
            engine.close();
            engine = null;
          }
          engines.delete(directory);
        },
        () -> {});
  }
}
