package io.quorate.store;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.replica.DiskRoom;
import io.quorate.replica.StateMachine;
import io.quorate.replica.Worker;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.Notice;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.lease.LeaseObserver;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.query.PartOutcome;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.etcd.query.RangePart;
import io.quorate.store.etcd.request.KeySet;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.etcd.watch.HeldHistory;
import io.quorate.store.etcd.watch.History;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.state.apply.DeleteWait;
import io.quorate.store.state.snapshot.StoreInstallation;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.Readers;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.Alarm;
import io.quorate.store.storage.mvcc.Lessorship;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.space.StoreSpace;
import io.quorate.store.storage.values.PointerCache;
import io.quorate.store.storage.values.ValueLog;
import io.quorate.store.zookeeper.TreeChange;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state machine of a key-value group, with etcd's data model: each write gets a revision, old
/// versions stay readable until they are compacted, and a directory lists the cluster's nodes.
///
/// Commands change a *memtable* on the heap. It is flushed to an [Engine] in the background, after
/// clients were answered. After a crash the store continues from the engine's durable state, and
/// the journal replays the rest.
///
/// All calls come from one loop. Nothing here reads a clock, starts a thread or draws a random
/// number.
public final class KvStore implements StateMachine<Outcome> {
  /// What the store depends on.
  ///
  /// @param storage writes to engines
  /// @param readers read from engines
  /// @param shared the memory that the store shares with others, if any
  /// @param pointers the store's part of the node's cache of pointers
  public record Ports(
      Engines engines,
      Worker storage,
      Readers readers,
      @Nullable SharedMemory shared,
      PointerCache.Part pointers) {
    /// The ports of a store that has one reader, and shares no memory.
    public Ports(Engines engines, Worker storage, Worker reader) {
      this(engines, storage, Readers.of(reader), null, PointerCache.small());
    }
  }

  /// Every limit of the store.
  ///
  /// @param memtableBytes above this size of the memtables, no further command is applied
  /// @param versionCacheBytes size of the cache of live versions
  /// @param valueCacheBytes size of the cache of frequently read values
  /// @param flushCommands flush a memtable after this many commands
  /// @param flushBytes flush a memtable at this size
  /// @param responseBytes maximum size of a response, and of all responses to the commands of one
  ///   entry together. At most 1 GiB, because gRPC cannot carry more than 2 GiB
  /// @param loopKeys how many keys a command may scan on the loop. A larger command is prepared by
  ///   the reader
  /// @param valueFiles which values go to files of their own
  public record Limits(
      long memtableBytes,
      long versionCacheBytes,
      long valueCacheBytes,
      int flushCommands,
      long flushBytes,
      long responseBytes,
      int loopKeys,
      ValueLog.Sizes valueFiles) {
    private static final long MIN_RESPONSE_BYTES = 16 << 20;
    private static final long MAX_RESPONSE_BYTES = 1 << 30;

    private static final long VERSION_CACHE_BYTES = 4 << 20;

    public static final Limits DEFAULT =
        new Limits(
            16 << 20, VERSION_CACHE_BYTES, 16 << 20, 1024, 1 << 20, MIN_RESPONSE_BYTES, 1000);

    public Limits {
      if (responseBytes > MAX_RESPONSE_BYTES) {
        throw new IllegalArgumentException(
            "responses of %s bytes: the maximum is %s"
                .formatted(responseBytes, MAX_RESPONSE_BYTES));
      }
    }

    /// Limits with the default sizes of value files.
    public Limits(
        long memtableBytes,
        long versionCacheBytes,
        long valueCacheBytes,
        int flushCommands,
        long flushBytes,
        long responseBytes,
        int loopKeys) {
      this(
          memtableBytes,
          versionCacheBytes,
          valueCacheBytes,
          flushCommands,
          flushBytes,
          responseBytes,
          loopKeys,
          ValueLog.Sizes.DEFAULT);
    }

    /// The number of keys in a new span. A short read can scan the spans at both ends of a range.
    int spanKeys() {
      return Math.max(1, loopKeys / 8);
    }

    /// The work of a short read, in steps of a cursor. By default, it takes less than a
    /// millisecond.
    long shortReadSteps() {
      return 64L + loopKeys;
    }

    /// These limits for one of many groups.
    public Limits ofOneGroup() {
      return new Limits(
          memtableBytes / 4,
          Math.min(versionCacheBytes, VERSION_CACHE_BYTES),
          valueCacheBytes / 16,
          flushCommands,
          flushBytes,
          responseBytes,
          loopKeys,
          valueFiles);
    }

    /// These limits with other sizes of the caches.
    public Limits withCaches(long versionBytes, long valueBytes) {
      return new Limits(
          memtableBytes,
          versionBytes,
          valueBytes,
          flushCommands,
          flushBytes,
          responseBytes,
          loopKeys,
          valueFiles);
    }

    /// Limits for a process with this maximum heap. A response may take an eighth of it, because it
    /// exists twice while it is encoded, and several may be encoded at a time.
    public static Limits forHeap(long heapBytes) {
      return new Limits(
          DEFAULT.memtableBytes,
          DEFAULT.versionCacheBytes,
          DEFAULT.valueCacheBytes,
          DEFAULT.flushCommands,
          DEFAULT.flushBytes,
          Math.clamp(heapBytes / 8, MIN_RESPONSE_BYTES, MAX_RESPONSE_BYTES),
          DEFAULT.loopKeys);
    }
  }

  private final Ports ports;
  private final Limits limits;
  private final DiskRoom disk;
  private KvState state;
  private long purgedBefore;
  private boolean isDeleted;
  private Failure whyDeleted = Failure.GROUP_NOT_FOUND;
  private final WriteCounts counts;
  private @Nullable WriteObserver observer;
  private @Nullable LeaseObserver leaseObserver;
  private @Nullable CommandObserver commandObserver;
  private Notice.Observer noticeObserver = (position, notice) -> {};
  private Consumer<TreeChange> treeObserver = _ -> {};
  private Runnable minVersionObserver = () -> {};

  private KvStore(Ports ports, Limits limits, DiskRoom disk, SharedEngine engine) {
    this.disk = disk;
    this.ports = ports;
    this.limits = limits;
    this.counts = new WriteCounts();
    this.state = new KvState(ports, limits, disk, engine, counts);
  }

  /// Opens the store in a directory, or creates an empty one.
  ///
  /// @throws EngineException if it cannot be read
  public static KvStore open(Ports ports, Limits limits, String directory) {
    return open(ports, limits, DiskRoom.UNLIMITED, directory);
  }

  /// The same for a store whose background work keeps within the room of a disk. The owner has to
  /// call [#retryWaitingWork].
  public static KvStore open(Ports ports, Limits limits, DiskRoom disk, String directory) {
    var engine =
        ValueLog.open(
            ports.engines().open(directory), limits.valueFiles().on(disk), ports.pointers());
    return new KvStore(
        ports, limits, disk, new SharedEngine(ports.engines(), ports.storage(), directory, engine));
  }

  // The state machine

  @Override
  public Durable durableState() {
    return state.durable();
  }

  @Override
  public void expect(Iterable<Bytes> commands) {
    state.gate().expect(commands);
  }

  @Override
  public boolean isReady(Iterable<Bytes> commands, boolean responseNeeded, Runnable whenReady) {
    return state.gate().ready(commands, responseNeeded, whenReady);
  }

  @Override
  public boolean hasRoom(Bytes next, boolean responseNeeded, Runnable whenReady) {
    return state.gate().hasRoom(next, responseNeeded, whenReady);
  }

  @Override
  public boolean isPreparing() {
    return state.gate().isPreparing();
  }

  /// @param command an encoded [Command]; invalid bytes give a failure as outcome
  @Override
  public Outcome apply(Bytes command, boolean responseNeeded) {
    if (commandObserver != null) {
      commandObserver.onCommandStart(command);
    }
    long minVersion = authorizer().minVersion();
    var outcome = state.apply(command, responseNeeded);
    if (authorizer().minVersion() != minVersion) {
      minVersionObserver.run();
    }
    if (commandObserver != null) {
      commandObserver.onCommandEnd(outcome);
    }
    return outcome;
  }

  @Override
  public void onEntryApplied(Point point, Supplier<Bytes> metadata) {
    state.onApplied(point, metadata);
  }

  @Override
  public void makeDurable(Runnable done) {
    state.flush(done);
  }

  @Override
  public void image(Consumer<Image> taken) {
    state.image(taken);
  }

  /// An image in the format of snapshot files, whatever the feature level.
  public void imageOfChanges(Consumer<Image> taken) {
    state.storeImage(taken::accept);
  }

  @Override
  public Installation install(String directory) {
    return new StoreInstallation(
        ports.engines(),
        ports.storage(),
        directory,
        limits.valueFiles().on(disk),
        ports.pointers());
  }

  @Override
  public void switchTo(Installation installed) {
    if (!(installed instanceof StoreInstallation installation)) {
      throw new IllegalArgumentException(
          "not an installation of a store: " + installed.directory());
    }
    var replaced = state;
    purgedBefore += replaced.purger().purgedVersions();
    state = new KvState(ports, limits, disk, installation.take(), counts);
    replaced.retire(true);
    minVersionObserver.run();
    state.observeNotices(noticeObserver);
    state.observeTree(treeObserver);
    treeObserver.accept(new TreeChange.Replacement());
    if (observer != null) {
      state.observe(observer);
      observer.onReplace();
    }
    if (leaseObserver != null) {
      state.leases().observe(leaseObserver);
      leaseObserver.onReplace();
    }
  }

  @Override
  public void deleteRemains() {
    for (var directory : ports.engines().list()) {
      if (!directory.equals(state.directory())) {
        ports.engines().delete(directory);
      }
    }
  }

  /// Releases the engine. It closes when the last worker or image has finished with it, so the loop
  /// has to keep running until the workers are done.
  @Override
  public void close() {
    state.retire(false);
  }

  /// Leases expire, and transactions across groups have to be finished. For both the leader has to
  /// stay awake.
  @Override
  public boolean maySleep() {
    return state.leases().ttls().isEmpty() && state.transactions().isIdle();
  }

  /// Later reads fail, because clients may still have open calls.
  @Override
  public void delete() {
    isDeleted = true;
    if (commandObserver != null) {
      commandObserver.onDelete();
    }
    state.retire(true);
  }

  /// The group continues on other nodes. So reads after [#delete] tell their callers to try again.
  public void markMoved() {
    whyDeleted = Failure.REPLICA_MOVED;
  }

  /// Fails a read if the store is deleted.
  private boolean isReadable(Consumer<Outcome> then) {
    if (isDeleted) {
      then.accept(new Outcome.Failed(whyDeleted));
    }
    return !isDeleted;
  }

  // Reads. They see what is applied on this node; the caller ensures that this is recent enough.
  // Any thread may ask `isAbandoned`. Once it is true, the read stops and fails.

  /// Answers a range request. A read of the newest version of a single key is answered within this
  /// call if the key is in memory.
  ///
  /// @param then is called on the loop
  public void range(Request.Range range, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (isReadable(then)) {
      state.reads().range(range, isAbandoned, then);
    }
  }

  /// The same for a caller that never cancels.
  public void range(Request.Range range, Consumer<Outcome> then) {
    range(range, () -> false, then);
  }

  /// Reads one part of a range that is in key order and has no filters.
  ///
  /// @param place the end of the previous part; null for the first part
  /// @param then is called on the loop
  public void rangePart(
      Request.Range range,
      RangePart.@Nullable Place place,
      RangePart.Size size,
      BooleanSupplier isAbandoned,
      Consumer<PartOutcome> then) {
    if (isDeleted) {
      then.accept(new PartOutcome.Failed(whyDeleted));
    } else {
      state.reads().rangePart(range, place, size, isAbandoned, then);
    }
  }

  /// Answers a read-only transaction at a single revision.
  ///
  /// @param then is called on the loop
  public void read(Request.Txn txn, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (!txn.isReadOnly()) {
      throw new IllegalArgumentException("a transaction that writes must be applied as a command");
    }
    if (isReadable(then)) {
      state.reads().read(txn, isAbandoned, then);
    }
  }

  /// Answers a query, within this call if its keys are in memory.
  ///
  /// @param then is called on the loop. It gets null if the store is deleted or has too many reads,
  ///   or if the query is abandoned
  public <T> void query(Query<T> query, BooleanSupplier isAbandoned, Consumer<@Nullable T> then) {
    if (isDeleted) {
      then.accept(null);
    } else {
      state.reads().query(query, isAbandoned, result -> then.accept(result.orElse(null)));
    }
  }

  /// Whether the keys are the znodes of ZooKeeper's clients.
  public boolean isTree() {
    return state.isTree();
  }

  /// Registers the observer of a tree.
  public void observeTree(Consumer<TreeChange> by) {
    treeObserver = by;
    state.observeTree(by);
  }

  /// Reads the keys attached to a lease, encoded as the end of a `LeaseTimeToLiveResponse`.
  ///
  /// @param readable the call is denied if the lease has another key
  /// @param then is called on the loop
  public void leaseKeys(
      long lease, KeySet readable, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (isReadable(then)) {
      state.reads().leaseKeys(lease, readable, isAbandoned, then);
    }
  }

  /// Checks that the keys of all leases are readable.
  ///
  /// @param then is called on the loop, with a denial if they are not
  public void checkLeasedKeys(
      KeySet readable, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (isReadable(then)) {
      state.reads().checkLeasedKeys(readable, isAbandoned, then);
    }
  }

  /// Users and roles. Only those of the group `default` count.
  public Policy policy() {
    return state.policy();
  }

  /// The minimum version, and the owners of sessions.
  public CommandAuthorizer authorizer() {
    return state.authorizer();
  }

  /// Registers an action that runs when the minimum version may have risen. In `default`, it rises
  /// with the policy.
  public void observeMinVersion(Runnable by) {
    minVersionObserver = by;
  }

  /// The sessions with their stored answers.
  public Sessions sessions() {
    return state.sessions();
  }

  /// The TTL of each lease in seconds, by lease id.
  public SortedMap<Long, Long> leases() {
    return state.leases().ttls();
  }

  /// The leases with the time that they have used. Only commands may change them.
  public Leases leaseTimes() {
    return state.leases();
  }

  /// The transactions across groups in which this group takes part.
  public Transactions transactions() {
    return state.transactions();
  }

  /// Checks whether the keys that a transaction has read were unchanged ever since.
  ///
  /// @param then is called on the loop
  public void confirm(List<SeenRange> reads, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (isReadable(then)) {
      state.reads().confirm(reads, isAbandoned, then);
    }
  }

  /// The current lessor: the node that keeps the time of leases.
  public Lessorship lessorship() {
    return state.leases().lessorship();
  }

  /// Registers the observer of commands.
  public void observeCommands(CommandObserver by) {
    commandObserver = by;
  }

  /// Registers the observer of notices.
  public void observeNotices(Notice.Observer by) {
    noticeObserver = by;
    state.observeNotices(by);
  }

  /// Registers the observer of leases.
  public void observeLeases(LeaseObserver by) {
    leaseObserver = by;
    state.leases().observe(by);
  }

  /// Computes the hash of all changes up to a revision. For the revision of a recent compaction,
  /// returns the hash from before that compaction.
  ///
  /// @param revision 0 or less: the newest
  /// @param then is called on the loop
  public void hash(long revision, BooleanSupplier isAbandoned, Consumer<HashOutcome> then) {
    if (isDeleted) {
      then.accept(new HashOutcome.Failed(whyDeleted));
    } else {
      state.reads().hash(revision, isAbandoned, then);
    }
  }

  /// The same for a caller that never cancels.
  public void hash(long revision, Consumer<HashOutcome> then) {
    hash(revision, () -> false, then);
  }

  /// The revision of the latest compaction with a stored hash, see [#hash]; -1 if there is none.
  public long lastHashedCompaction() {
    return state.hashJobs().lastCompaction();
  }

  /// Computes the body of a `HashResponse`: a hash of the store's whole content.
  ///
  /// @param then is called on the loop
  public void hashAll(BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (isReadable(then)) {
      state.reads().hashAll(isAbandoned, then);
    }
  }

  /// Takes a snapshot in the file format. Its state includes everything applied before this call.
  /// The caller has to measure it before reading it.
  ///
  /// @param cluster the cluster id to record in the file
  /// @param then is called on the loop, unless the store is deleted
  public void snapshot(long cluster, Consumer<StoreSnapshot> then) {
    if (!isDeleted) {
      state.snapshot(cluster, then);
    }
  }

  /// Makes a second store with the present state, which no replica uses. The caller has to
  /// [#delete] it. This store must not be deleted yet.
  ///
  /// @param directory a name that no store of this group has had
  /// @param then is called on the loop, unless the copy is abandoned
  public void copy(String directory, BooleanSupplier isAbandoned, Consumer<KvStore> then) {
    var its =
        new Ports(ports.engines(), ports.storage(), ports.readers(), null, PointerCache.small());
    var target =
        new StoreInstallation(
            its.engines(), its.storage(), directory, limits.valueFiles(), its.pointers());
    image(image ->
        new StoreCopier(image, target, its.storage())
            .run(
                isAbandoned,
                () -> then.accept(new KvStore(its, limits, DiskRoom.UNLIMITED, target.take()))));
  }

  /// Reads the changes since a revision, from a state that includes everything applied before this
  /// call.
  ///
  /// @param read is called once by the reader, off the loop
  /// @param then takes its result, on the loop, unless the store is deleted
  public <T> void history(long from, Function<History, T> read, Consumer<T> then) {
    if (!isDeleted) {
      state.reads().history(from, read, then);
    }
  }

  /// Holds the history as it is now. The caller has to release it.
  ///
  /// @return null if the store is deleted or closed
  public @Nullable HeldHistory holdHistory() {
    var histories = state.heldHistories();
    return histories.isStopped() ? null : histories.hold(state.revisions());
  }

  /// The number of held histories that are not released. For simulations and tests.
  public int heldHistories() {
    return state.heldHistories().size();
  }

  /// The maximum size of a response.
  public long responseBytes() {
    return limits.responseBytes();
  }

  /// The memory for one kind of things that clients make a node hold, such as watchers: a quarter
  /// of the heap.
  public long heldBytes() {
    return 2 * Math.max(Limits.MIN_RESPONSE_BYTES, limits.responseBytes());
  }

  /// Adds an observer of writes. It is notified after those added before.
  public void observe(WriteObserver by) {
    observer = observer == null ? by : observer.andThen(by);
    state.observe(observer);
  }

  /// Counts the keys and bytes written since this store was opened.
  public WriteCounts counts() {
    return counts;
  }

  /// How many compacted versions were deleted from the engine since this store was opened.
  public long purgedVersions() {
    return purgedBefore + state.purger().purgedVersions();
  }

  /// The revision of the last write that changed something; 1 if there was none.
  public long revision() {
    return state.revisions().newest();
  }

  /// The compacted revision: older versions cannot be read any more. -1 if nothing was compacted.
  public long compacted() {
    return state.revisions().compacted();
  }

  @Override
  public long sizeBytes() {
    return bytesInUse();
  }

  @Override
  public long origin() {
    return state.origin();
  }

  @Override
  public long featureLevel() {
    return state.featureLevel();
  }

  /// The nodes of the cluster, by id; empty until the directory is created.
  public List<NodeEntry> directory() {
    return state.cluster().nodes();
  }

  /// The groups of the cluster.
  public GroupDirectory groups() {
    return state.cluster().groups();
  }

  /// How much of a snapshot the store of a restored group has got.
  public Meta.LoadProgress loadProgress() {
    return state.loadProgress();
  }

  /// The members, protocols and options that the cluster should have.
  public ClusterPlan plan() {
    return state.cluster().plan();
  }

  /// The active alarms, ordered by type and node.
  public List<Alarm> alarms() {
    return state.alarms().raised();
  }

  /// The failure with which the active alarms reject this request; null if they allow it.
  public @Nullable Failure refusal(Request request) {
    return state.alarms().refusal(request);
  }

  /// Disk space that the store takes, in bytes: an estimate.
  public long bytesOnDisk() {
    return isDeleted ? 0 : state.space().bytesOnDisk();
  }

  /// The size to which the quota applies: see [io.quorate.store.storage.space].
  public long bytesInUse() {
    return isDeleted ? 0 : state.space().bytesInUse();
  }

  /// The dead space that is never worth a rewrite: as much as a growing value file may have.
  public long slackBytes() {
    return limits.valueFiles().fileBytes() / 8;
  }

  /// The sizes of the present state. The store must not be deleted.
  public StoreSpace space() {
    return state.space();
  }

  /// What [StoreSpace#countedBytes] should be. Reads everything: for simulations and tests.
  public long recountedBytes() {
    return state.recountedBytes();
  }

  /// Two checksums in one number over the store's whole content, to compare replicas at the same
  /// applied index. Reads everything: for simulations and tests.
  public long digest() {
    return state.digest();
  }

  /// Whether only a part of an entry is applied. Such a state must not be compared with that of
  /// another replica. For simulations and tests.
  public boolean isWithinEntry() {
    return state.flusher().isWithinEntry();
  }

  /// Whether a large delete is applied, but not all of its changes are written. Such a state has no
  /// [#digest].
  public boolean hasPendingDeletes() {
    return !isDeleted && state.deletes().isBusy();
  }

  // Background

  /// Whether everything applied is in the engine. If not, the owner has to call [#flush] soon.
  @Override
  public boolean isFlushed() {
    return state.flusher().isFlushed();
  }

  /// Flushes the memtable, however small. The owner calls this shortly after [#isFlushed] was
  /// false.
  @Override
  public void flush() {
    state.flusher().flushSoon();
  }

  /// Reclaims disk space of deleted data, and converts data of earlier formats, in the background.
  ///
  /// @param maxBytes the conversion ends early if the storage reaches this size; 0 converts nothing
  /// @param done is called on the loop at the end, with the error if there was one
  public void defragment(long maxBytes, Consumer<Optional<String>> done) {
    if (isDeleted) {
      done.accept(Optional.of(whyDeleted.text()));
    } else {
      state.defragment(maxBytes, done);
    }
  }

  /// Continues the work that waits for space on the disk. Call it about once a second.
  public void retryWaitingWork() {
    state.retryWaitingWork();
  }

  /// The large delete that waits for room on the disk, if there is one.
  public Optional<DeleteWait> waitingDelete() {
    return isDeleted ? Optional.empty() : state.deletes().waitForRoom();
  }

  /// The size of the deletions at the compacted revision, as far as it is known. They stay until
  /// the next compaction.
  public long keptDeletionBytes() {
    return state.purger().keptDeletionBytes();
  }

  /// Whether versions that a compaction has discarded still count for [#bytesInUse].
  public boolean isPurging() {
    return !isDeleted && state.purger().purged() < compacted();
  }

  /// Runs an action on the loop once all versions discarded by a compaction are durably deleted on
  /// this node.
  ///
  /// @param revision the compacted revision
  public void whenPurged(long revision, Runnable action) {
    state.purger().whenPurged(revision, action);
  }
}
