package io.quorate.store;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.StateMachine;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.Directory;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.following.Follower;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.command.Registry;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.keys.WriteCounts;
import io.quorate.store.etcd.lease.LeaseObserver;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.state.KvReads;
import io.quorate.store.state.KvState;
import io.quorate.store.state.snapshot.Protection;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.StoreCopier;
import io.quorate.store.state.snapshot.StoreInstallation;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.StoreDisk;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.spans.Spans;
import io.quorate.store.storage.values.PointerCache;
import io.quorate.store.storage.values.ValueLog;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
///
/// A service that needs only a part of the store takes a [KeyView], a [LeaseView] or a
/// [ClusterView].
public final class KvStore implements StateMachine<Outcome>, KeyView, LeaseView, ClusterView {
  private final StorePorts ports;
  private final StoreLimits limits;
  private final Registry observers = new Registry();
  private final KvState.Shared shared;
  private KvState state;
  private long purgedBefore;
  private boolean isDeleted;
  private Failure whyDeleted = Failure.GROUP_NOT_FOUND;
  private @Nullable CommandObserver commandObserver;

  private KvStore(StorePorts ports, StoreLimits limits, DiskRoom disk, SharedEngine engine) {
    this.ports = ports;
    this.limits = limits;
    this.shared =
        new KvState.Shared(
            ports, limits, disk, new WriteCounts(), observers, () -> isDeleted ? whyDeleted : null);
    this.state = new KvState(shared, engine, Spans::new, false);
  }

  /// Opens the store in a directory, or creates an empty one.
  ///
  /// @throws io.quorate.store.storage.engine.EngineException if the store cannot be read
  public static KvStore open(StorePorts ports, StoreLimits limits, String directory) {
    return open(ports, limits, DiskRoom.UNLIMITED, directory);
  }

  /// Opens or creates a store whose background work keeps within the free space of a disk. The
  /// owner has to call [StoreDisk#retryWaitingWork].
  public static KvStore open(
      StorePorts ports, StoreLimits limits, DiskRoom disk, String directory) {
    var stored = ports.engines().open(directory);
    if (!Meta.isClaimed(stored)) {
      // The format version is written to a new engine on the storage worker. Only that worker
      // writes to the engine, because a write may have to wait for the disk.
      ports.storage().run(() -> Meta.claim(stored), () -> {});
    }
    var engine = ValueLog.openUnclaimed(stored, limits.valueFiles().on(disk), ports.pointers());
    return new KvStore(
        ports, limits, disk, new SharedEngine(ports.engines(), ports.storage(), directory, engine));
  }

  // The methods below implement the `StateMachine` that the replica drives.

  @Override
  public Durable durableState() {
    return state.storage().durable();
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

  /// Applies one command of the log, and returns its outcome.
  ///
  /// @param command an encoded command; invalid bytes give a failure as outcome
  @Override
  public Outcome apply(Bytes command, boolean responseNeeded) {
    if (commandObserver != null) {
      commandObserver.onCommandStart(command);
    }
    var outcome = state.dispatcher().apply(command, responseNeeded);
    if (commandObserver != null) {
      commandObserver.onCommandEnd(outcome);
    }
    return outcome;
  }

  @Override
  public void onEntryApplied(Point point, Supplier<Bytes> metadata) {
    state.context().onEntryApplied();
    state.storage().onEntryApplied(point, metadata);
  }

  @Override
  public boolean isFlushed() {
    return state.storage().layers().flusher().isFlushed();
  }

  @Override
  public void flush() {
    state.storage().layers().flusher().flushSoon();
  }

  @Override
  public void makeDurable(Runnable done) {
    state.storage().makeDurable(done);
  }

  @Override
  public void image(Consumer<Image> taken) {
    state.image(taken);
  }

  @Override
  public Installation install(String directory) {
    return new StoreInstallation(
        ports.engines(),
        ports.storage(),
        directory,
        limits.valueFiles().on(shared.disk()),
        ports.pointers());
  }

  @Override
  public void switchTo(Installation installed) {
    if (!(installed instanceof StoreInstallation installation)) {
      throw new IllegalArgumentException(
          "not an installation of a store: " + installed.directory());
    }
    var replaced = state;
    purgedBefore = purgedVersions();
    state =
        new KvState(
            shared, installation.take(), installation.spans()::toSpans, installation.isInBulk());
    replaced.retire(true);
    state.announce();
  }

  @Override
  public void deleteRemains() {
    for (var directory : ports.engines().list()) {
      if (!directory.equals(state.storage().layers().engine().directory())) {
        ports.storage().run(() -> ports.engines().delete(directory), () -> {});
      }
    }
  }

  /// Releases the engine. It closes when the last worker or image has finished with it, so the loop
  /// has to keep running until the workers are done.
  @Override
  public void close() {
    state.retire(false);
  }

  /// Whether the group may sleep. It may not while it has leases or unfinished transactions across
  /// groups, because its leader has to stay awake to expire the leases and to finish the
  /// transactions.
  @Override
  public boolean maySleep() {
    return leases().ttls().isEmpty() && transactions().isIdle();
  }

  /// Deletes the store. Clients may still have open calls, whose later reads fail.
  @Override
  public void delete() {
    isDeleted = true;
    if (commandObserver != null) {
      commandObserver.onDelete();
    }
    state.retire(true);
  }

  /// Records that the group continues on other nodes. Reads after [#delete] then tell their callers
  /// to try again.
  public void markMoved() {
    whyDeleted = Failure.REPLICA_MOVED;
  }

  @Override
  public long sizeBytes() {
    return disk().bytesInUse();
  }

  @Override
  public long origin() {
    return state.storage().origin();
  }

  @Override
  public long featureLevel() {
    return state.storage().featureLevel();
  }

  // The methods below return parts of the current state. Do not keep the returned objects, because
  // installing an image replaces them.

  /// Returns one part of the store's state, such as [Sessions], by its class. Only commands may
  /// change it.
  public <S> S subject(Class<S> type) {
    return state.context().get(type);
  }

  /// Sets the observer to which one part of the state (a `Subject`) reports its changes. The
  /// observer stays registered when an image replaces the state.
  public <T> void observe(Class<T> type, T observer) {
    observers.put(type, observer);
  }

  @Override
  public long revision() {
    return state.storage().revisions().newest();
  }

  @Override
  public long compacted() {
    return state.storage().revisions().compacted();
  }

  @Override
  public Meta.Revisions revisions() {
    return state.storage().revisions();
  }

  @Override
  public GroupKind kind() {
    return state.context().kind();
  }

  @Override
  public KvReads reads() {
    return state.reads();
  }

  @Override
  public void observe(WriteObserver by) {
    var earlier = observers.find(WriteObserver.class);
    observe(WriteObserver.class, earlier == null ? by : earlier.andThen(by));
  }

  @Override
  public Leases leases() {
    return subject(Leases.class);
  }

  @Override
  public void observeLeases(LeaseObserver by) {
    observe(LeaseObserver.class, by);
  }

  @Override
  public CommandAuthorizer authorizer() {
    return subject(CommandAuthorizer.class);
  }

  @Override
  public List<NodeEntry> directory() {
    return subject(Directory.class).nodes();
  }

  @Override
  public GroupDirectory groups() {
    return subject(Directory.class).groups();
  }

  @Override
  public ClusterPlan plan() {
    return subject(Directory.class).plan();
  }

  @Override
  public Policy policy() {
    return subject(Policy.class);
  }

  @Override
  public Following following() {
    return subject(Follower.class).state();
  }

  /// The transactions across groups in which this group takes part.
  public Transactions transactions() {
    return subject(Transactions.class);
  }

  public Alarms alarms() {
    return subject(Alarms.class);
  }

  @Override
  public StoreDisk disk() {
    return state.storage().disk();
  }

  // The methods below concern the store as a whole.

  public StoreLimits limits() {
    return limits;
  }

  /// Sets the observer of commands.
  public void observeCommands(CommandObserver by) {
    commandObserver = by;
  }

  /// Counts the keys and bytes written since this store was opened.
  public WriteCounts counts() {
    return shared.counts();
  }

  /// How many compacted versions were deleted from the engine since this store was opened.
  public long purgedVersions() {
    return purgedBefore + disk().purgedVersions();
  }

  /// Defragments the store's files: see [StoreDisk#defragment]. The call fails if the store is
  /// deleted.
  public void defragment(long maxBytes, Consumer<Optional<String>> done) {
    if (isDeleted) {
      done.accept(Optional.of(whyDeleted.text()));
    } else {
      disk().defragment(maxBytes, done);
    }
  }

  /// Takes an image of the state in the format of snapshot files.
  ///
  /// @param raise maps the store's revisions to those of the image, which must not be lower
  public void imageOfChanges(UnaryOperator<Meta.Revisions> raise, Consumer<Image> taken) {
    state.storeImage(raise, taken::accept);
  }

  /// Takes a snapshot in the file format. Its state includes everything applied before this call.
  /// The caller has to measure the snapshot's size before reading it.
  ///
  /// @param cluster the cluster id to record in the file
  /// @param then is called on the loop, unless the store is deleted
  public void snapshot(long cluster, Consumer<StoreSnapshot> then) {
    snapshot(cluster, Protection.NONE, UnaryOperator.identity(), then);
  }

  /// Takes a snapshot, and maps the store's revisions to those of the snapshot with `raise`. The
  /// resulting revisions must not be lower than those of the store.
  public void snapshot(
      long cluster,
      Protection protection,
      UnaryOperator<Meta.Revisions> raise,
      Consumer<StoreSnapshot> then) {
    if (!isDeleted) {
      var reader = ports.readers().background();
      state.storeImage(
          raise,
          image ->
              then.accept(
                  new StoreSnapshot(
                      image, new SnapshotFormat.Head(cluster, protection, image.head()), reader)));
    }
  }

  /// Creates a second store with a copy of the current state. No replica uses the copy, and the
  /// caller has to [#delete] it. This store must not be deleted yet.
  ///
  /// @param directory a name that no store of this group has had
  /// @param then is called on the loop, unless the copy is abandoned
  public void copy(String directory, BooleanSupplier isAbandoned, Consumer<KvStore> then) {
    var copyPorts =
        new StorePorts(
            ports.engines(), ports.storage(), ports.readers(), null, PointerCache.small());
    var target =
        new StoreInstallation(
            copyPorts.engines(),
            copyPorts.storage(),
            directory,
            limits.valueFiles(),
            copyPorts.pointers());
    image(image ->
        new StoreCopier(image, target, copyPorts.storage())
            .run(
                isAbandoned,
                () ->
                    then.accept(
                        new KvStore(copyPorts, limits, DiskRoom.UNLIMITED, target.take()))));
  }

  /// A digest of the store's whole content, to compare replicas at the same applied index. It packs
  /// two checksums into one number. No delete may be pending. It reads the whole store, so it is
  /// meant for simulations and tests.
  public long digest() {
    return state.digest();
  }

  /// The heap use of the keys that are cached for scans.
  public long cachedSpanBytes() {
    return state.storage().layers().spans().cachedBytes();
  }

  /// Whether a client may now put a key of the given length. See [Engines#admitsKey].
  public boolean admitsKey(int length) {
    return ports.engines().admitsKey(length, (_, _) -> true);
  }

  /// Whether only a part of a log entry has been applied so far. In that case the state must not be
  /// compared with that of another replica.
  public boolean isWithinEntry() {
    return state.storage().layers().flusher().isWithinEntry();
  }
}
