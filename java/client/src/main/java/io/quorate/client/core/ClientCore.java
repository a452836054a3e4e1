package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.ResponseHeader;
import io.quorate.api.connection.ClusterIdentity;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The deterministic core of one client. It owns all of the client's state, such as its endpoints,
/// its login and its call counters.
public final class ClientCore {

  /// A service of Quorate that etcd lacks.
  public enum Service {
    SESSIONS,
    QUEUES,
    TRANSACTIONS
  }

  /// The longest wait for the cluster when the client or its program ends.
  public static final long FAREWELL = 3 * Loop.SECOND;

  private final Loop loop;
  private final Endpoints endpoints;
  private final NearestEndpoint nearest;
  private final SlowEndpoint slow;
  private final Login login = new Login(this);
  private final CallCounter reads = new CallCounter();
  private final CallCounter writes = new CallCounter();
  private final Scope all = new Scope(null);

  /// The scope of the work that holds keys on leases, such as locks, or waits to get them.
  private final Scope holding = new Scope(all);

  private final Map<String, GroupState> groups = new LinkedHashMap<>();
  private final Set<Service> missing = EnumSet.noneOf(Service.class);

  /// The leases that may still exist in the cluster.
  private final Set<TrustedLease> leases = new LinkedHashSet<>();

  private final ClusterIdentity cluster = new ClusterIdentity();

  private Promise<Done> firstList = Promise.done();

  /// Creates the core of a client. It connects to a node only on first use.
  public ClientCore(Loop loop, Transport transport, List<String> addresses) {
    this.loop = loop;
    this.endpoints = new Endpoints(loop, transport, addresses);
    this.nearest = new NearestEndpoint(this, endpoints);
    this.slow = new SlowEndpoint(this, endpoints);
  }

  /// Makes calls as this user from now on, as [Login#use] describes.
  public void useCredentials(String user, String password) {
    login.use(user, password);
  }

  /// Makes calls with the tokens of a source from now on, as [SuppliedTokens] describes.
  public void useTokens(Supplier<Promise<String>> tokens) {
    login.use(tokens);
  }

  Login login() {
    return login;
  }

  /// Keeps the endpoints in step with the members from now on, as [MemberFollower] describes.
  ///
  /// @param interval nanoseconds between two lists of the members while no endpoint fails
  /// @param addressOfUrl the address for a client URL; empty if the transport cannot use the URL
  public void followMembers(long interval, Function<String, Optional<String>> addressOfUrl) {
    firstList = new MemberFollower(this, interval, addressOfUrl).begin();
  }

  /// Begins a [Task] whose calls use the settings of a [View]. The view's time limits count from
  /// now.
  public Task begin(View view) {
    return new Task(this, view, new Scope(all), 0, 0).restarted();
  }

  /// Runs an action if [#dismissHolders] is called before a promise has ended.
  public void onDismissal(Promise<?> during, Consumer<CallError> action) {
    new Task(this, View.DEFAULT, holding, 0, 0).onCancel(during, action);
  }

  public Loop loop() {
    return loop;
  }

  public CallCounter reads() {
    return reads;
  }

  public CallCounter writes() {
    return writes;
  }

  Endpoints endpoints() {
    return endpoints;
  }

  SlowEndpoint slow() {
    return slow;
  }

  NearestEndpoint nearest() {
    return nearest;
  }

  /// The addresses that calls try.
  public List<String> addresses() {
    return endpoints.addresses();
  }

  public GroupState group(String name) {
    var known = groups.get(name);
    return known != null ? known : groups.computeIfAbsent(name, each -> new GroupState(this, each));
  }

  /// Whether the client has not tried to connect yet, except to fetch its first list of the
  /// members.
  public boolean isUnused() {
    return endpoints.areUnused() || !firstList.hasEnded();
  }

  boolean wasAnswered() {
    return cluster.id() != 0;
  }

  public boolean mayHave(Service service) {
    return !missing.contains(service);
  }

  /// Whether a failure shows that the cluster lacks a service. The client remembers that.
  public boolean learnsMissing(Service service, CallError why) {
    boolean isMissing = why.is(Status.Code.UNIMPLEMENTED);
    if (isMissing) {
      missing.add(service);
    }
    return isMissing;
  }

  void onHeader(ResponseHeader header) {
    long former = cluster.id();
    switch (cluster.observe(header)) {
      case SAME -> {}
      case UNCLEAR -> List.copyOf(groups.values()).forEach(GroupState::verifyHistory);
      case MOVED -> {
        missing.remove(Service.SESSIONS);
        groups.values().forEach(GroupState::forgetNumber);
      }
      case OTHER_DISKS ->
          onOtherCluster(
              "cluster %s was restored or founded again".formatted(Long.toHexString(former)));
      case OTHER_ID ->
          onOtherCluster(
              "cluster %s has replaced cluster %s"
                  .formatted(Long.toHexString(cluster.id()), Long.toHexString(former)));
    }
  }

  private void onOtherCluster(String why) {
    missing.clear();
    List.copyOf(groups.values()).forEach(each -> each.endHistory(why));
  }

  void add(TrustedLease lease) {
    leases.add(lease);
  }

  void remove(TrustedLease lease) {
    leases.remove(lease);
  }

  /// Prepares for the end of the program. The client keeps working, and keeps its locks.
  public Promise<Done> prepareExit() {
    return farewell(TrustedLease::prepareExit);
  }

  /// Performs the last step of the program's exit, which revokes the unused leases. The other
  /// leases are left to expire, because a job that holds a lock may run until the process has
  /// ended.
  public Promise<Done> finishExit() {
    return farewell(TrustedLease::discardIfUnused);
  }

  private Promise<Done> farewell(Function<TrustedLease, Promise<Done>> step) {
    Promise<Done> ready =
        begin(View.DEFAULT.within(FAREWELL)).promise(() -> CallError.late("the cluster"));
    Promise.allEnded(List.copyOf(leases).stream().map(step).toList()).forwardTo(ready);
    return ready.ended();
  }

  /// Performs the first step of closing the client: holders are notified that their locks are lost,
  /// and waits for locks fail. The locks stay in the store, and other calls still work.
  public void dismissHolders() {
    holding.cancel(CallError.CLOSED);
  }

  /// Revokes all leases, and then stops the client.
  public Promise<Done> close() {
    dismissHolders();
    var revocations = new ArrayList<Promise<?>>();
    for (var lease : List.copyOf(leases)) {
      revocations.add(lease.revoke(begin(View.DEFAULT.within(FAREWELL))));
    }
    var revoked = Promise.allEnded(revocations);
    revoked.whenEnded(this::stop);
    return revoked;
  }

  /// Fails everything that waits, and ends all timers and connections.
  public void stop() {
    dismissHolders();
    all.cancel(CallError.CLOSED);
    endpoints.close();
  }
}
