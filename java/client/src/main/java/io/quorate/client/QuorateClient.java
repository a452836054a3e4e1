package io.quorate.client;

import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.InspectStatusRequest;
import io.quorate.client.core.CallError;
import io.quorate.client.core.ConnectionMonitor;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.client.core.recipes.GroupVersion;
import io.quorate.client.core.recipes.LockQueue;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A client of a cluster. It is thread-safe; create one and use it for the life of the program.
///
/// A call that fails throws a [QuorateException]: `Refused` if nothing happened, `Unknown` if a
/// write may have taken effect. Reads are linearizable unless the query says otherwise. If an
/// endpoint is unavailable, a call is repeated at the next one. A write still takes effect only
/// once, and never after it was refused.
public final class QuorateClient implements KeyValues, AutoCloseable {
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration MAX_AGE = Duration.ofSeconds(4);

  private final Calls calls;

  /// Whether this client is borrowed, which means that [#close] does nothing.
  private final boolean isBorrowed;

  QuorateClient(Calls calls, boolean isBorrowed) {
    this.calls = calls;
    this.isBorrowed = isBorrowed;
  }

  Calls calls() {
    return calls;
  }

  private QuorateClient with(View view) {
    return new QuorateClient(calls.with(view), isBorrowed);
  }

  /// Creates a client for the nodes at these addresses, such as `127.0.0.1:2379`. It connects on
  /// first use.
  public static QuorateClient connect(List<String> addresses) {
    return builder().endpoints(addresses).build();
  }

  /// Creates a client for the nodes at these addresses. It connects on first use.
  public static QuorateClient connect(String... addresses) {
    return connect(List.of(addresses));
  }

  /// Returns a builder, for clients that need more than addresses.
  public static ClientBuilder builder() {
    return new ClientBuilder();
  }

  /// Returns the same client with calls that do not block.
  public AsyncClient async() {
    return new AsyncClient(this, calls);
  }

  /// Returns the same client with a [#close] that does nothing, also in the clients derived from
  /// it. Give it to code that must not close the connections.
  public QuorateClient borrowed() {
    return new QuorateClient(calls, true);
  }

  /// Returns a client with another timeout per call, which shares the connections of this one.
  public QuorateClient within(Duration newTimeout) {
    return with(calls.view().within(Shell.nanos(newTimeout)));
  }

  /// Returns a client whose reads have a consistency level, and which shares the connections of
  /// this one. The level also applies to transactions that only read. It replaces
  /// [Query#serializable()].
  public QuorateClient reading(@Nullable Consistency level) {
    return with(calls.view().reading(level == null ? null : level.level()));
  }

  /// Returns a client whose writes take effect once, as they do by default. It shares the
  /// connections of this one.
  ///
  /// That includes changes of users, roles, groups, members and alarms. A write for which the
  /// cluster has no session is refused.
  ///
  /// If the answer to a write is lost, the client repeats the write at other nodes until the
  /// timeout. Then it cancels the write, unless the write has taken effect. So
  /// [QuorateException.Unknown] occurs only if no node answers. With an etcd server, writes have no
  /// session, and lack this guarantee.
  ///
  /// The last quarter of a write's time, at most two seconds, is for cancelling it. It throws
  /// `Unknown` if no node answers that, if its session has ended, or if the thread is interrupted.
  /// An answer may have 16 MiB, and that to a repeated write 4 KiB. A longer one, as with large
  /// previous values, throws `Unknown`, and `tookEffect()` is true.
  public QuorateClient writingOnce() {
    return with(calls.view().writingOnce(true));
  }

  /// Returns a client that writes as etcd's clients do, without a session. It shares the
  /// connections of this one. A write whose answer is lost throws [QuorateException.Unknown], and
  /// may still take effect after later writes.
  public QuorateClient writingPlainly() {
    return with(calls.view().writingOnce(false));
  }

  /// Returns a client whose transactions across groups return one round trip sooner, when all
  /// groups have voted. It shares the connections of this one. The transaction is then durable.
  /// Each linearizable read of its keys sees it, and so do this client's sequential reads.
  ///
  /// Its [revisions][SoftwareTransaction#revisions] are not known yet. So a watcher may see a later
  /// write of another key before it, and a read at a revision that was just returned may miss it.
  public QuorateClient committingEarly() {
    return with(calls.view().committingEarly());
  }

  /// Returns a client that calls only one of the addresses, and shares the connections of this one.
  ///
  /// @param number the index of the address in [#addresses()]
  public QuorateClient only(int number) {
    Objects.checkIndex(number, addresses().size());
    return calls.view().endpoint() == View.ANY_ENDPOINT ? with(calls.view().only(number)) : this;
  }

  /// Returns the addresses that the client was created with. They never change.
  public List<String> addresses() {
    var all = calls.shell().addresses();
    int only = calls.view().endpoint();
    return only == View.ANY_ENDPOINT ? all : List.of(all.get(only));
  }

  /// Returns the addresses that calls try now. They differ from [#addresses()] only with
  /// [ClientBuilder#followingMembers()].
  public List<String> currentAddresses() {
    return calls.view().endpoint() == View.ANY_ENDPOINT
        ? calls.run(task -> Promise.of(task.core().addresses()))
        : addresses();
  }

  @Override
  public PutResult put(Put put) {
    var request = Wire.request(put);
    var response = calls.run(task -> KeyValueCalls.put(task, request));
    return Wire.result(response);
  }

  /// Reads a key at a consistency level; empty if it does not exist.
  public Optional<KeyValue> get(String key, Consistency level) {
    return reading(level).get(key);
  }

  @Override
  public Found get(Query query) {
    var request = Wire.request(query);
    var response = calls.run(task -> KeyValueCalls.range(task, request));
    return Wire.result(response);
  }

  @Override
  public DeleteResult delete(Delete delete) {
    var request = Wire.request(delete);
    var response = calls.run(task -> KeyValueCalls.delete(task, request));
    return Wire.result(response);
  }

  @Override
  public TransactionResult transact(Transaction transaction) {
    var request = Wire.request(transaction);
    var response = calls.run(task -> KeyValueCalls.txn(task, request));
    return Wire.result(response);
  }

  /// Watches keys until the result is closed, and reconnects when a node fails. The listener
  /// receives events and errors.
  ///
  /// A watch without a start revision reports every change after this call has returned. For that,
  /// the call waits until a node has answered, or until the timeout.
  public Watcher watch(Watch watch, WatchListener listener) {
    return Watcher.begin(calls, watch, listener);
  }

  /// Watches a range, and passes each event to a function. If the watch ends by itself, for example
  /// after a compaction, a warning is logged. Use a [WatchListener] to react to that.
  public Watcher watch(KeyRange range, Consumer<Event> listener) {
    return watch(
        Watch.of(range),
        new WatchListener() {
          @Override
          public void onEvents(List<Event> events) {
            events.forEach(listener);
          }

          @Override
          public void onEnd(QuorateException failure) {
            Warnings.log("the watch of " + range.key() + " has ended", failure);
          }
        });
  }

  /// Loads all keys with a prefix into memory, and follows their changes until the result is
  /// closed. The view counts as current while it is at most four seconds behind.
  ///
  /// @throws QuorateException if the keys cannot be loaded. Each page has the client's timeout
  public LocalView localView(String prefix) {
    return localView(KeyRange.prefix(prefix), MAX_AGE, changes -> {});
  }

  /// Loads any range of keys into memory, follows their changes until the result is closed, and
  /// reports them to a listener.
  ///
  /// @param maxAge how far the view may be behind while it counts as current; at least 100 ms. The
  ///   view makes four small reads in this time
  public LocalView localView(KeyRange range, Duration maxAge, LocalViewListener listener) {
    return new LocalView(calls, range, maxAge, listener, LocalView.FirstLoad.AWAITED);
  }

  /// Returns a [local view][#localView(String)] at once, also while the cluster is down. The view
  /// refuses all reads until it has [loaded][LocalView#isLoaded] its keys. If the load fails, the
  /// view logs a warning and keeps trying. [LocalView#sync] waits for the load.
  ///
  /// @throws QuorateException if the client is closed
  public LocalView localViewInBackground(String prefix) {
    return localViewInBackground(KeyRange.prefix(prefix), MAX_AGE, changes -> {});
  }

  /// Returns a local view of any range at once, and loads it in the background. The listener is
  /// also told if the first load fails.
  ///
  /// @param maxAge as for [#localView(KeyRange, Duration, LocalViewListener)]
  public LocalView localViewInBackground(
      KeyRange range, Duration maxAge, LocalViewListener listener) {
    return new LocalView(calls, range, maxAge, listener, LocalView.FirstLoad.IN_BACKGROUND);
  }

  /// Reports whether the cluster serves this client, until the result is closed. It costs one read
  /// per second.
  public Subscription watchConnection(ConnectionListener listener) {
    var subscription = new Subscription(calls.shell(), listener::onDisconnected);
    Consumer<Optional<CallError>> report =
        failure ->
            failure
                .map(QuorateException::of)
                .ifPresentOrElse(listener::onDisconnected, listener::onConnected);
    return subscription.begin(
        calls.view(),
        task ->
            ConnectionMonitor.begin(task, state -> subscription.tell(() -> report.accept(state))));
  }

  /// Returns a lock for this name. Each returned object competes with all other lock objects of the
  /// same name. If the program ends without releasing the lock, the next waiting client gets it
  /// after 30 seconds.
  public DistributedLock lock(String name) {
    return lock(name, LEASE, new LockListener() {});
  }

  /// Returns a lock with a custom lease, which is the time after which the lock is released if the
  /// program has died or is cut off. The cluster lengthens a lease that is too short for it.
  ///
  /// @param lease in whole seconds
  /// @param listener is called when the lock is lost
  public DistributedLock lock(String name, Duration lease, LockListener listener) {
    return new DistributedLock(calls, name, false, lease, listener);
  }

  /// Returns a lock that several clients can hold for reading.
  public DistributedReadWriteLock readWriteLock(String name) {
    return readWriteLock(name, LEASE, new LockListener() {});
  }

  /// Returns a read-write lock with the parameters of [#lock(String, Duration, LockListener)].
  public DistributedReadWriteLock readWriteLock(
      String name, Duration lease, LockListener listener) {
    return new DistributedReadWriteLock(
        new DistributedLock(calls, name, true, lease, listener), lock(name, lease, listener));
  }

  /// Returns a semaphore.
  ///
  /// @param permits how many clients can hold a permit; the same for all clients
  public DistributedSemaphore semaphore(String name, int permits) {
    return semaphore(name, permits, LEASE, new LockListener() {});
  }

  /// Returns a semaphore with the parameters of [#lock(String, Duration, LockListener)].
  public DistributedSemaphore semaphore(
      String name, int permits, Duration lease, LockListener listener) {
    return new DistributedSemaphore(calls, name, permits, lease, listener);
  }

  /// Returns an election of one leader among clients.
  public Election election(String name) {
    return election(name, LEASE);
  }

  /// Returns an election with a custom lease, in whole seconds. The lease is the time after which a
  /// leader that has died or is cut off is replaced.
  public Election election(String name, Duration lease) {
    return new Election(calls, name, lease);
  }

  /// Returns a number that is stored under a key.
  public DistributedCounter counter(String key) {
    return new DistributedCounter(this, key);
  }

  /// Runs a copy of a state machine in this program, until the result is closed. The first copy
  /// creates the group, with the protocol of `default`. The call returns when the copy has caught
  /// up.
  ///
  /// @param group holds the machine's log, and nothing else
  /// @throws QuorateException if the cluster does not answer, if the group holds something else, or
  ///   if the machine throws
  public <M extends Machine<C, A>, C, A extends @Nullable Object> Replicated<M, C, A> replicate(
      String group, MachineType<M, C, A> type) {
    return replicate(group, "", type);
  }

  /// Runs a copy of a state machine, and uses the given protocol if it has to create the group. A
  /// group that exists keeps its protocol; [Groups#switchProtocol] changes it.
  ///
  /// @param protocol `raft`, `paxos` or `zab`
  public <M extends Machine<C, A>, C, A extends @Nullable Object> Replicated<M, C, A> replicate(
      String group, String protocol, MachineType<M, C, A> type) {
    return Replicated.begin(calls, group, protocol, type);
  }

  /// Returns a client for the data of another group, which shares the connections of this one.
  public QuorateClient inGroup(String name) {
    return name.equals(calls.view().group()) ? this : with(calls.view().inGroup(name));
  }

  /// Runs a function that reads and writes keys, in one group or several, as if no other client
  /// were active. The function runs again if another client has changed what it had read, until
  /// this client's timeout, which covers all attempts. The function should have no other effects.
  ///
  /// The function may see stale or inconsistent data, but its result or exception reaches the
  /// caller only if its reads were right. An exception ends the transaction without effect.
  ///
  /// A function that writes should be short. One that only reads runs again at a [ReadVersion]
  /// after a conflict, where no writer can disturb it.
  public <T> T atomically(Function<SoftwareTransaction, T> function) {
    return SoftwareTransaction.run(calls, function);
  }

  /// Begins a transaction that the program commits itself. [#atomically] is simpler, because it
  /// repeats the transaction after a conflict.
  public SoftwareTransaction begin() {
    return new SoftwareTransaction(calls, new BufferedTransaction());
  }

  /// Returns a moment of some groups that lies within this call. If they are busy, their writes
  /// pause briefly, and the call may wait a few seconds for its turn.
  ///
  /// @param groups the names of the groups; none for this client's own group
  public ReadVersion readVersion(String... groups) {
    return readVersion(List.of(groups));
  }

  public ReadVersion readVersion(Collection<String> groups) {
    var names = groups.isEmpty() ? List.of(calls.view().group()) : List.copyOf(groups);
    // An invalid name has to throw on this thread, not on the client's loop.
    names.forEach(calls.view()::inGroup);
    return new ReadVersion(calls.run(task -> GroupVersion.request(task, names)));
  }

  /// Returns a moment of this client's group, and of all groups that a directory in it lists at
  /// that moment. Each value in the directory is the name of a group.
  public ReadVersion readVersionOfGroupsIn(KeyRange directory) {
    var keys = Wire.keys(directory);
    return new ReadVersion(calls.run(task -> GroupVersion.requestListed(task, List.of(), keys)));
  }

  /// Returns a reader for the moment of a read version, which begins in this client's group.
  public VersionReader at(ReadVersion version) {
    return new VersionReader(calls, version);
  }

  /// Reports the changes of several groups in batches of whole transactions, until the result is
  /// closed. It reconnects when a node fails.
  public Subscription feed(Feed feed, FeedListener listener) {
    return FeedEvents.begin(calls, feed, listener);
  }

  /// Stores a key that is deleted when this program ends, or 30 seconds after the program was cut
  /// off. In the second case, the key is stored again as soon as a node answers. Use it to register
  /// a service.
  public Registration register(String key, String value) {
    return register(Put.of(ByteSequence.of(key), ByteSequence.of(value)), LEASE);
  }

  /// Registers a key with a custom lease, in whole seconds. The key is deleted that long after this
  /// program was cut off.
  public Registration register(Put put, Duration lease) {
    return new Registration(calls, put, lease.toSeconds());
  }

  /// Returns all locks that are held, in the order in which their holders requested them.
  public List<LockStatus> locks() {
    var query =
        Query.of(KeyRange.prefix(LockQueue.LOCKS)).sorted(Query.Sort.CREATE_REVISION, false);
    return LockStatus.of(get(query).keyValues());
  }

  /// Takes a lock away from its holder, whose guarded operations fail from then on. The next client
  /// in the queue gets it.
  ///
  /// @return whether it was still held by this holder
  public boolean breakLock(LockStatus lock) {
    var isHeld =
        new Comparison.OfNumber(
            lock.key(), Comparison.Field.CREATE_REVISION, Comparison.Relation.EQUAL, lock.token());
    var remove = Delete.of(KeyRange.single(lock.key()));
    return transact(new Transaction(List.of(isHeld), List.of(remove), List.of())).succeeded();
  }

  public Leases leases() {
    return new Leases(calls);
  }

  /// Returns the operations that add, remove and replace members.
  public Membership membership() {
    return new Membership(calls);
  }

  /// Returns the operations that create, delete and list groups, and switch their protocols.
  public Groups groups() {
    return new Groups(calls);
  }

  /// Returns the operations that show and end transactions across groups. [#atomically] and
  /// [#begin] run transactions.
  public Transactions transactions() {
    return new Transactions(calls);
  }

  /// Returns the operations that manage users, roles and permissions.
  public Auth auth() {
    return new Auth(calls);
  }

  public Maintenance maintenance() {
    return new Maintenance(calls);
  }

  /// Returns the status of a node. Only Quorate's nodes support this call.
  public NodeStatus status() {
    var request = InspectStatusRequest.getDefaultInstance();
    return NodeStatus.of(calls.read(InspectGrpc.getStatusMethod(), request));
  }

  /// Returns what a node's operator should attend to, such as certificates that expire soon. Only
  /// Quorate's nodes support this call.
  public List<String> warnings() {
    var request = InspectStatusRequest.getDefaultInstance();
    return List.copyOf(calls.read(InspectGrpc.getStatusMethod(), request).getWarningsList());
  }

  /// Returns what keeps one node from serving, such as a disk that hangs or is full.
  public List<String> problems() {
    var request = InspectStatusRequest.getDefaultInstance();
    return List.copyOf(calls.read(InspectGrpc.getStatusMethod(), request).getProblemsList());
  }

  /// Returns the first client URL of each member that has ever started, as one node knows them.
  /// Unix sockets are left out.
  public List<String> memberAddresses() {
    return maintenance().members().stream()
        .flatMap(
            member -> member.clientUrls().stream().filter(url -> !url.startsWith("unix")).limit(1))
        .toList();
  }

  /// Returns the counters of this client and all that share its connections. It calls no node.
  public Statistics statistics() {
    return calls.shell().statistics();
  }

  /// Waits until the program has released its locks and permits, and then calls [#close()]. The
  /// client works as usual meanwhile. The call does not wait for leaderships in elections to end.
  ///
  /// @param limit the longest wait
  public void closeAfterLocks(Duration limit) {
    if (!isBorrowed) {
      calls.shell().awaitReleases(Shell.nanos(limit));
      close();
    }
  }

  /// Closes the client. It first tells the holders of locks that their locks are lost, and waits up
  /// to ten seconds for their listeners. Then it releases the locks and closes the connections,
  /// also for the clients that share them.
  ///
  /// The JVM's exit does not close the client. Locks that are still held then expire with their
  /// leases, because their jobs may still run.
  @Override
  public void close() {
    if (!isBorrowed) {
      calls.shell().close();
    }
  }
}
