package io.quorate.store;

import static io.quorate.base.InvariantException.require;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Point;
import io.quorate.replica.DiskRoom;
import io.quorate.replica.StateMachine.Durable;
import io.quorate.replica.StateMachine.Image;
import io.quorate.store.auth.Authority;
import io.quorate.store.cluster.directory.RestoreStep;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.LeaseExpiry;
import io.quorate.store.etcd.command.LoadPart;
import io.quorate.store.etcd.command.Notice;
import io.quorate.store.etcd.command.PolicyChange;
import io.quorate.store.etcd.command.TransactionCommands;
import io.quorate.store.etcd.command.TreeCommand;
import io.quorate.store.etcd.commit.ReadCheck;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.hash.HashJobs;
import io.quorate.store.etcd.hash.StoreHash;
import io.quorate.store.etcd.keys.DeleteRules;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.QuotaCost;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.Validation;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.etcd.watch.HeldHistories;
import io.quorate.store.etcd.watch.WriteEvent;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.state.apply.ApplyGate;
import io.quorate.store.state.apply.DeleteWriter;
import io.quorate.store.state.apply.Directory;
import io.quorate.store.state.apply.Fetcher;
import io.quorate.store.state.apply.Layers;
import io.quorate.store.state.snapshot.BulkImage;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.StoreImage;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.cache.VersionCacheLoader;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.engine.Tidier;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.memtable.Memtables;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.Lessorship;
import io.quorate.store.storage.mvcc.MachineHead;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.space.Recount;
import io.quorate.store.storage.space.RemovalPacer;
import io.quorate.store.storage.space.SpaceAccount;
import io.quorate.store.storage.space.StoreSpace;
import io.quorate.store.storage.spans.SpanScanner;
import io.quorate.store.storage.spans.Spans;
import io.quorate.store.zookeeper.Tree;
import io.quorate.store.zookeeper.TreeChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state on one engine: everything that is replaced when an image is installed.
final class KvState {
  private final KvStore.Ports ports;
  private final KvStore.Limits limits;
  private final DiskRoom disk;
  private final SharedEngine engine;
  private final Memtables memtables;
  private final LiveKeyCache cache;
  private final LayeredKeys keys;
  private final MemtableFlusher flusher;
  private final RemovalPacer pacer;
  private final DeleteWriter deletes;
  private final ApplyGate gate;
  private final HashJobs hashJobs;
  private final HeldHistories heldHistories;
  private final KvReads reads;
  private final KvWrites writes;
  private final CompactionPurger purger;
  private final VersionCacheLoader cacheLoader;
  private final SpanScanner spanScanner;
  private final Tidier tidier;
  private final Recount recount;
  private final StoreSpace space;
  private final Directory cluster;
  private final Leases leases;
  private final Sessions sessions;
  private final Policy policy;
  private final CommandAuthorizer authorizer;
  private final GroupChanges groupChanges;
  private final GroupLoader loader;
  private final Transactions transactions;
  private final Tree tree;
  private final Alarms alarms;
  private final long origin;
  private final WriteCounts counts;

  /// The callers who wait for a defragmentation.
  private final List<Consumer<Optional<String>>> defragmenting = new ArrayList<>();

  private Revisions revisions;
  private long featureLevel;

  private Durable durable;
  private boolean isRetired;

  /// Size of the responses to the commands of the current entry. All of them stay on the heap until
  /// the whole entry is applied.
  private long entryResponseBytes;

  private @Nullable WriteObserver observer;
  private Notice.Observer noticeObserver = (position, notice) -> {};
  private Consumer<TreeChange> treeObserver = _ -> {};

  /// @param counts is increased by the writes of each batch
  KvState(
      KvStore.Ports ports,
      KvStore.Limits limits,
      DiskRoom disk,
      SharedEngine engine,
      WriteCounts counts) {
    this.ports = ports;
    this.limits = limits;
    this.disk = disk;
    this.engine = engine;
    this.counts = counts;
    var shared = ports.shared();
    this.memtables = shared == null ? new Memtables() : new Memtables(shared.memtables());
    var stored = engine.engine();
    this.revisions = Meta.revisions(stored);
    this.featureLevel = Meta.featureLevel(stored);

    this.durable = Meta.durable(stored);
    this.cluster = new Directory(stored, memtables::active);
    this.leases = new Leases(stored);
    this.sessions = new Sessions(stored, memtables::active);
    this.alarms = new Alarms(Meta.alarms(stored));
    this.origin = Meta.origin(stored);
    this.cache =
        new LiveKeyCache(
            limits.versionCacheBytes(),
            limits.valueCacheBytes(),
            shared == null ? null : shared.caches());
    this.keys = new LayeredKeys(memtables, cache, new EngineKeys(stored));
    this.policy = new Policy(stored, memtables::active);
    this.authorizer = new CommandAuthorizer(stored, policy, sessions, keys, memtables::active);
    this.groupChanges = new GroupChanges(cluster, policy);
    this.loader = new GroupLoader(stored, memtables, keys, leases);
    var spans = new Spans(revisions.newest());
    var account = new SpaceAccount(stored, limits.flushBytes());
    this.flusher =
        new MemtableFlusher(
            engine,
            ports.storage(),
            memtables,
            cache,
            spans,
            account,
            Meta.applied(stored),
            () -> revisions,
            sessions::flush,
            this::scanIfNeeded,
            new MemtableFlusher.Size(limits.flushCommands(), limits.flushBytes()));
    var readers = ports.readers();
    var fetcher = new Fetcher(engine, readers.lookups().getLast(), cache, limits.loopKeys());
    var layers = new Layers(engine, readers, spans, memtables, cache, keys, flusher, fetcher);
    var slice = new DeleteRules.Slice(limits.loopKeys(), limits.flushBytes());
    this.pacer = new RemovalPacer(engine, ports.storage(), disk);
    var ofDeletes = new DeleteWriter.Space(account, disk, pacer, () -> revisions.compacted());
    this.deletes =
        new DeleteWriter(
            layers, ports.storage(), ofDeletes, slice, () -> featureLevel, counts::addDeletes);
    this.gate =
        new ApplyGate(
            layers, deletes, limits.memtableBytes(), limits.loopKeys(), this::responseBudget);
    this.hashJobs = new HashJobs(engine, ports.readers().background(), flusher, () -> revisions);
    this.heldHistories = new HeldHistories(engine, readers.background(), flusher);
    var snapshots = new SnapshotReads(layers, limits.shortReadSteps(), this::scanIfNeeded);
    this.reads = new KvReads(layers, snapshots, hashJobs, limits.responseBytes(), () -> revisions);
    this.writes =
        new KvWrites(
            keys,
            memtables,
            leases::contains,
            () -> revisions,
            () -> DeleteRules.of(featureLevel, DeleteRules.Slice.UNBOUNDED),
            write -> onWrite(write.revision(), write.changes(), List.of()));
    this.transactions =
        new Transactions(
            stored,
            new Transactions.Ports(
                keys,
                this::check,
                writes,
                leases::contains,
                memtables::active,
                alarms::refusal,
                () -> revisions.newest(),
                flusher::commandPosition));
    this.tree = new Tree(writes, featureLevel, change -> treeObserver.accept(change));
    this.purger =
        new CompactionPurger(
            engine, ports.storage(), flusher, deletes, account, pacer, () -> revisions.compacted());
    deletes.onDeleteWritten(purger::purgeIfNeeded);
    this.cacheLoader = new VersionCacheLoader(engine, ports.readers().background(), cache);
    this.spanScanner =
        new SpanScanner(engine, ports.storage(), spans, limits.spanKeys(), purger::purged);
    this.tidier = new Tidier(engine, ports.storage());
    this.recount = new Recount(engine, ports.storage(), account);
    this.space =
        new StoreSpace(
            engine,
            ports.storage(),
            account,
            flusher::unflushedBytes,
            () -> QuotaCost.LEASE_GRANT * leases.ttls().size());
    recount.countIfNeeded();
    purger.purgeIfNeeded();
    cacheLoader.loadIfNeeded();
    spanScanner.scanIfNeeded();
    tidier.tidyIfNeeded();
  }

  private void scanIfNeeded() {
    spanScanner.scanIfNeeded();
  }

  void observe(WriteObserver by) {
    observer = by;
    gate.setObserver(by);
  }

  void observeNotices(Notice.Observer by) {
    noticeObserver = by;
  }

  void observeTree(Consumer<TreeChange> by) {
    treeObserver = by;
  }

  boolean isTree() {
    return tree.exists();
  }

  String directory() {
    return engine.directory();
  }

  Revisions revisions() {
    return revisions;
  }

  Alarms alarms() {
    return alarms;
  }

  long origin() {
    return origin;
  }

  long featureLevel() {
    return featureLevel;
  }

  Directory cluster() {
    return cluster;
  }

  Meta.LoadProgress loadProgress() {
    return loader.progress();
  }

  ApplyGate gate() {
    return gate;
  }

  KvReads reads() {
    return reads;
  }

  HashJobs hashJobs() {
    return hashJobs;
  }

  HeldHistories heldHistories() {
    return heldHistories;
  }

  Leases leases() {
    return leases;
  }

  Transactions transactions() {
    return transactions;
  }

  Sessions sessions() {
    return sessions;
  }

  Policy policy() {
    return policy;
  }

  CommandAuthorizer authorizer() {
    return authorizer;
  }

  MemtableFlusher flusher() {
    return flusher;
  }

  DeleteWriter deletes() {
    return deletes;
  }

  void retryWaitingWork() {
    pacer.tick();
    deletes.resume();
  }

  CompactionPurger purger() {
    return purger;
  }

  StoreSpace space() {
    return space;
  }

  /// Stops the use of this state. Pending reads are still answered from it.
  ///
  /// @param delete whether to delete its data as well
  void retire(boolean delete) {
    isRetired = true;
    purger.stop();
    cacheLoader.stop();
    spanScanner.stop();
    tidier.stop();
    recount.stop();
    hashJobs.stop();
    heldHistories.stop();
    deletes.stop();
    pacer.endPause();
    if (delete) {
      var ended = List.copyOf(defragmenting);
      defragmenting.clear();
      ended.forEach(done -> done.accept(Optional.empty())); // all of this space will be free
      flusher.whenFlushed(engine::releaseAndDelete);
    } else {

      engine.release();
    }
  }

  // Commands

  private ResponseBudget responseBudget(boolean isInSession) {
    return isInSession
        ? new ResponseBudget(WriteLimits.MAX_SESSION_RESPONSE_BYTES, true)
        : new ResponseBudget(responseBytesLeft());
  }

  private long responseBytesLeft() {
    return limits.responseBytes() - (flusher.isWithinEntry() ? entryResponseBytes : 0);
  }

  Outcome apply(Bytes command, boolean responseNeeded) {
    entryResponseBytes = flusher.isWithinEntry() ? entryResponseBytes : 0;
    flusher.onCommandStart();
    var outcome = outcome(command, responseNeeded);
    gate.onCommandEnd();
    flusher.onCommandEnd();
    var answer = outcome instanceof Outcome.Settled(var settled, _) ? settled : outcome;
    if (answer instanceof Outcome.Done(_, Bytes body)) {
      entryResponseBytes += body.length();
    }
    return outcome;
  }

  private Outcome outcome(Bytes bytes, boolean responseNeeded) {
    try {
      var command = Command.decode(bytes);
      var action = command.action();
      var refusal = authorizer.refusal(command, action);
      if (refusal == null) {
        refusal = tree.refusal(action, featureLevel);
      }
      if (refusal != null) {
        return new Outcome.Failed(refusal);
      }
      return command.session() == 0
          ? apply(command, action, responseNeeded)
          : sessions.apply(
              command,
              revisions.newest(),
              responseNeeded ? responseBytesLeft() : 0,
              () -> apply(command, action, true));
    } catch (MalformedException e) {
      return new Outcome.Failed(Failure.MALFORMED_REQUEST);
    }
  }

  private Outcome apply(Command command, Action action, boolean responseNeeded) {
    return switch (action) {
      case Action.Write write -> write(command, write.op(), responseNeeded);
      case Action.Compact(var request) -> compact(request);
      case Action.CompactDelete(long revision) -> compactDelete(revision);
      case Action.Grant(var request) -> grant(request);
      case Action.Revoke(var request) -> revoke(request);
      case Action.BecomeLessor(var next) -> becomeLessor(next);
      case Action.KeepLeaseTime(var request) -> {
        leases.apply(request, memtables.active());
        yield done();
      }
      case Action.ChangeAlarm(var request) -> change(request);
      case LeaseExpiry expiry -> expire(expiry);
      case Action.OpenSession(long lease) -> openSession(lease, command.authority());
      case Action.OfSession _ -> new Outcome.Failed(Failure.SESSION_ENDED);
      case Action.CreateDirectory(var nodes) -> doneUnless(cluster.create(nodes));
      case Action.Publish(var publication) -> doneUnless(cluster.publish(publication));
      case Action.RaiseLevel(long level) -> raiseLevel(level);
      case Action.CreateGroup(var group, var setup) ->
          doneUnless(groupChanges.create(group, setup));
      case Action.SetUpGroup(var name, var setup) -> doneUnless(groupChanges.setUp(name, setup));
      case Action.DeleteGroup(var deletion) -> doneUnless(groupChanges.delete(deletion));
      case Action.RestoreGroup(var step) -> restore(step);
      case Action.Load(var part) -> load(part);
      case Action.ChangePlan(var change) -> doneUnless(cluster.change(change, featureLevel));
      case TransactionCommands.Prepare asked ->
          isLate(asked.id())
              ? new Outcome.Failed(Failure.TRANSACTION_CONFLICT)
              : transactions.prepare(asked);
      case TransactionCommands.Decide asked ->
          transactions.decide(command.session(), command.sequence(), asked);
      case Action.FinishTransaction(var finish) -> transactions.finish(finish);
      case Action.ForgetTransactions(var ids) -> transactions.forget(ids);
      case Action.CloseTransactions _ ->
          transactions.close(FeatureLevel.NUMBERED_DELETIONS.isReachedAt(featureLevel));
      case TransactionCommands.Reserve asked ->
          isLate(asked.id())
              ? new Outcome.Failed(Failure.TRANSACTION_CONFLICT)
              : transactions.reserve(asked);
      case Action.Announce(var notice) -> announce(notice);
      case Action.ChangePolicy(var change) -> change(change);
      case Action.RaiseMinVersion(var minVersion) -> {
        authorizer.raise(minVersion);
        yield done();
      }
      case Action.IssueToken(var issue) -> doneUnless(policy.issue(issue));
      case Action.ExtendToken(var token) -> {
        policy.tokens().extend(token);
        yield done();
      }
      case TreeCommand inTree ->
          alarms.isCorrupt() ? new Outcome.Failed(Failure.CORRUPT) : apply(inTree);
      case Action.Malformed _ -> new Outcome.Failed(Failure.MALFORMED_REQUEST);
    };
  }

  private Outcome apply(TreeCommand command) {
    return switch (command) {
      case TreeCommand.Open _
          when !tree.exists() && (revisions.newest() > 1 || !transactions.isIdle()) ->
          new Outcome.Failed(Failure.NOT_A_TREE);
      case TreeCommand.Open open ->
          tree.open(open, grant -> leases.grant(grant, memtables.active()));
      case TreeCommand.Reconnect reconnect -> tree.reconnect(reconnect);
      case TreeCommand.OfConnection late when !tree.isCurrent(late) ->
          new Outcome.Failed(Failure.SESSION_ENDED);
      case TreeCommand.Writes all -> tree.write(all, alarms.hasSpace());
      case TreeCommand.Close close -> revoke(List.of(close.session()), false);
      case TreeCommand.Sweep sweep -> tree.sweep(sweep);
    };
  }

  /// Whether a lock is requested for a transaction that this group has committed. A transaction has
  /// one stored record, so the lock would replace the decision there. Earlier versions take the
  /// lock, and replicas must apply alike.
  private boolean isLate(TransactionId id) {
    return FeatureLevel.CHANGES.isReachedAt(featureLevel) && transactions.hasDecision(id);
  }

  private Outcome write(Command command, Request.Op request, boolean responseNeeded) {
    var failure = Validation.check(request);
    if (failure == null) {
      failure = alarms.refusal(request);
    }
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    var lockedBy = transactions.lockOn(request);
    if (lockedBy != null) {
      return new Outcome.Locked(lockedBy);
    }
    return gate.isPrepared()
        ? applyPrepared()
        : writes.apply(request, responseBudget(command.session() != 0), responseNeeded);
  }

  private void onWrite(long revision, List<Change> changes, List<PendingDelete> pending) {
    require(revision == revisions.newest() + 1, "revision %d follows %s", revision, revisions);
    revisions = new Revisions(revision, revisions.compacted());
    counts.add(changes, pending);
    deletes.add(pending);
    if (observer != null) {
      observer.onWrite(new WriteEvent(revision, changes, pending, memtables.active(), keys));
    }
  }

  private ReadCheck check(List<SeenRange> seen) {
    return gate.isPrepared() ? gate.checkedReads() : ReadCheck.of(seen, keys, revisions.newest());
  }

  private Outcome applyPrepared() {
    var done = gate.prepared();
    memtables.adopt(done.changes());
    done.writes().forEach(write -> onWrite(write.revision(), write.changes(), write.pending()));
    done.inTree().forEach(treeObserver);
    return done.outcome();
  }

  private Outcome grant(Request.LeaseGrant grant) {
    var failure = alarms.refusal(grant);
    if (failure == null) {
      failure = leases.grant(grant, memtables.active());
    }
    if (failure == null) {
      deletes.onGrant(grant.id());
    }
    return failure == null
        ? new Outcome.Done(revisions.newest(), Responses.leaseGrant(grant))
        : new Outcome.Failed(failure);
  }

  private Outcome revoke(Request.LeaseRevoke revoke) {
    var refusal = alarms.refusal(revoke);
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    if (!leases.contains(revoke.id())) {
      return new Outcome.Failed(Failure.LEASE_NOT_FOUND);
    }
    var lockedBy = transactions.lockOnLease(revoke.id());
    return lockedBy == null ? revoke(List.of(revoke.id()), false) : new Outcome.Locked(lockedBy);
  }

  private Outcome expire(LeaseExpiry expiry) {
    if (alarms.isCorrupt()) {
      return new Outcome.Failed(Failure.CORRUPT);
    }
    if (expiry.lessor() != leases.lessorship().number()) {
      return done();
    }
    var lockedBy =
        expiry.leases().size() == 1 ? transactions.lockOnLease(expiry.leases().getFirst()) : null;
    if (lockedBy != null) {
      return new Outcome.Locked(lockedBy);
    }
    // Only versions before 0.3.0 name several leases. Their lessor tries the locked ones again.
    var free = expiry.leases().stream().filter(id -> transactions.lockOnLease(id) == null).toList();
    return gate.isPrepared() && free.size() < expiry.leases().size() ? done() : revoke(free, true);
  }

  /// Deletes leases together with their keys.
  private Outcome revoke(List<Long> ids, boolean expired) {
    var outcome = gate.isPrepared() ? applyPrepared() : tree.revoke(ids);
    for (long id : ids) {
      if (leases.contains(id)) {
        leases.remove(id, expired, memtables.active());
        for (long session : sessions.ofLease(id)) {
          sessions.end(session);
          authorizer.onSessionEnd(session);
        }
      }
    }
    return outcome;
  }

  /// The response is the session's id (8 bytes).
  private Outcome openSession(long lease, Authority authority) {
    // A session takes up space, like a lease.
    var failure = alarms.refusal(new Request.LeaseGrant(1, lease));
    if (failure == null && !leases.contains(lease)) {
      failure = Failure.LEASE_NOT_FOUND;
    }
    long id = flusher.commandPosition();
    if (failure == null) {
      failure = sessions.open(id, lease);
    }
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    authorizer.onSessionOpen(id, authority);
    return Outcome.Done.ofPosition(revisions.newest(), id);
  }

  private Outcome announce(Notice notice) {
    long position = flusher.commandPosition();
    noticeObserver.onNotice(position, notice);
    return Outcome.Done.ofPosition(revisions.newest(), position);
  }

  private Outcome becomeLessor(Lessorship next) {
    leases.become(next, memtables.active());
    return done();
  }

  private Outcome compact(Request.Compact compact) {
    var refusal = alarms.refusal(compact);
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    } else if (compact.revision() > revisions.newest()) {
      return new Outcome.Failed(Failure.FUTURE_REVISION);
    } else if (compact.revision() <= revisions.compacted()) {
      return new Outcome.Failed(Failure.COMPACTED);
    } else if (FeatureLevel.MACHINES.isReachedAt(featureLevel)
        && compact.revision() > MachineHead.compactable(keys)) {
      return new Outcome.Failed(Failure.LOG_OF_MACHINE);
    }
    if (observer != null) {
      observer.beforeCompaction(compact.revision());
    }
    // A tree is compacted every few seconds, and each hash would read all of it. A hash also keeps
    // the discarded versions on the disk until it is done.
    if (!tree.exists() && disk.roomBytes() > 0) {
      hashJobs.onCompaction(revisions, compact.revision());
    }
    revisions = new Revisions(revisions.newest(), compact.revision());
    return done();
  }

  private Outcome compactDelete(long revision) {
    var next = new Request.Compact(revision + 1, false);
    if (revisions.compacted() != revision) {
      return new Outcome.Failed(Failure.COMPACTED);
    } else if (revisions.newest() == revision
        && alarms.refusal(next) == null
        && next.revision() <= MachineHead.compactable(keys)) {
      onWrite(next.revision(), List.of(), List.of());
    }
    return compact(next);
  }

  private Outcome change(Request.ChangeAlarm change) {
    boolean ofNode = cluster.contains(change.node());
    return alarms.change(change, ofNode, revisions.newest(), memtables.active());
  }

  private Outcome change(PolicyChange change) {
    var failure = policy.change(change, cluster.groups()::exists);
    if (policy.isEnabled()) {
      authorizer.endSessionsWithoutOwner();
    }
    return doneUnless(failure);
  }

  /// The response is the number of the newest group (8 bytes).
  private Outcome restore(RestoreStep step) {
    var failure = groupChanges.restore(step, featureLevel);
    return failure == null
        ? Outcome.Done.ofPosition(revisions.newest(), cluster.groups().lastNumber())
        : new Outcome.Failed(failure);
  }

  /// The group cannot raise its feature level in the usual way before it is served. All nodes
  /// support this level, or `default` would not have begun the restore.
  private Outcome load(LoadPart part) {
    if (loader.has(part)) {
      return done();
    } else if (!loader.isNext(part, revisions.newest())) {
      return new Outcome.Failed(Failure.PART_OUT_OF_ORDER);
    }
    if (!FeatureLevel.HOMES.isReachedAt(featureLevel)) {
      featureLevel = FeatureLevel.HOMES.number();
      memtables.active().putFeatureLevel(featureLevel);
    }
    var loaded = loader.load(part, revisions);
    require(
        loaded.newest() >= revisions.newest(), "a restore went from %s to %s", revisions, loaded);
    revisions = loaded;
    tree.lookForMark(featureLevel);
    return done();
  }

  /// Checks the directory again: a node may have returned to an earlier version since the command
  /// was proposed.
  private Outcome raiseLevel(long level) {
    if (level > featureLevel && cluster.allSupport(level)) {
      require(
          level <= FeatureLevel.UNDERSTOOD,
          "the cluster has feature level %s, but this version supports only up to %s: install a"
              + " newer version",
          level,
          FeatureLevel.UNDERSTOOD);
      featureLevel = level;
      memtables.active().putFeatureLevel(level);
      tree.lookForMark(level);
    }
    return done();
  }

  private Outcome doneUnless(@Nullable Failure failure) {
    return failure == null ? done() : new Outcome.Failed(failure);
  }

  private Outcome done() {
    return new Outcome.Done(revisions.newest(), Bytes.EMPTY);
  }

  void onApplied(Point point, Supplier<Bytes> kept) {
    flusher.onEntryApplied(point, kept);
    purger.purgeIfNeeded();
    cacheLoader.loadIfNeeded();
  }

  // Durability

  Durable durable() {
    return durable;
  }

  void flush(Runnable done) {
    flusher.whenFlushed(() ->
        engine.run(
            ports.storage(),
            to -> {
              to.sync();
              return Meta.durable(to);
            },
            now -> {
              require(
                  now.applied().index() >= durable.applied().index(),
                  "the durable state fell from %s to %s",
                  durable.applied(),
                  now.applied());
              durable = now;
              done.run();
            }));
  }

  void image(Consumer<Image> taken) {
    if (FeatureLevel.BULK_IMAGES.isReachedAt(featureLevel)) {
      betweenEntries(BulkImage::new, image -> taken.accept(image.using(engine)));
    } else {
      storeImage(taken::accept);
    }
  }

  void storeImage(Consumer<StoreImage> taken) {
    betweenEntries(StoreImage::new, image -> taken.accept(image.using(engine)));
  }

  private <T> void betweenEntries(Function<Engine.Snapshot, T> open, Consumer<T> then) {
    flusher.whenFlushedBetweenEntries(() -> {
      // The snapshot is taken now: by the time the reader runs, the engine may hold a part of an
      // entry.
      var snapshot = engine.engine().snapshot();
      engine.run(ports.readers().background(), _ -> open.apply(snapshot), then);
    });
  }

  void snapshot(long cluster, Consumer<StoreSnapshot> taken) {
    storeImage(image ->
        taken.accept(
            new StoreSnapshot(
                image,
                new SnapshotFormat.Head(cluster, image.head()),
                ports.readers().background())));
  }

  /// Reclaims disk space, including that of everything compacted so far.
  ///
  /// @param maxBytes see [Engine#convert]; 0 converts nothing
  void defragment(long maxBytes, Consumer<Optional<String>> done) {
    defragmenting.add(done);
    purger.whenPurged(
        revisions.compacted(),
        () -> {
          space.onReclaim();
          engine.run(
              ports.storage(),
              to -> {
                if (maxBytes > 0) {
                  to.convert(maxBytes);
                }
                to.defragment(
                    failure -> ports.storage().run(() -> {}, () -> onDefragmented(done, failure)));
                return to;
              },
              begun -> {});
        });
  }

  private void onDefragmented(Consumer<Optional<String>> done, Optional<String> failure) {
    if (!isRetired) {
      space.measure(() -> {
        if (defragmenting.remove(done)) {
          done.accept(failure);
        }
      });
    }
  }

  /// Counts all versions in the engine and the memtables anew.
  long recountedBytes() {
    long bytes = flusher.unflushedBytes();
    try (var changes = engine.engine().cursor(Engine.Family.REV, Bytes.EMPTY, null)) {
      for (; changes.isValid(); changes.next()) {
        bytes += changes.value().length() + Version.OVERHEAD;
      }
    }
    return bytes;
  }

  long digest() {
    require(!deletes.isBusy(), "a state with pending deletes has no digest");
    try (var snapshot = engine.engine().snapshot()) {
      var all = new LayeredKeys(memtables, cache, new EngineKeys(snapshot));
      return StoreHash.digest(
          all,
          revisions,
          Meta.purgeProgress(snapshot),
          cluster,
          leases,
          alarms.raised(),
          featureLevel,
          sessions,
          transactions,
          authorizer);
    }
  }
}
