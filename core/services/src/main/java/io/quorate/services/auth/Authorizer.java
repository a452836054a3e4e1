package io.quorate.services.auth;

import static java.util.Objects.requireNonNullElse;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Gate;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Responder;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.services.traffic.RateLimits;
import io.quorate.services.traffic.Traffic;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.request.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks the rights and the account of every client call before the call is routed to a group. The
/// calls then take turns at the [Gate].
///
/// A user who has no permission at all in a group gets the same error as if the group did not
/// exist.
public final class Authorizer {
  public static final List<MethodTable<?>> TABLES =
      List.of(AuthService.METHODS, LoginService.METHODS, PermissionService.METHODS);

  private static final long TOKEN_CHECK_NANOS = 1_000_000_000;

  private final Node<Outcome> node;
  private final ServedGroup served;
  private final MinPolicyVersions minVersions;
  private final int maxTxnOps;
  private final LargeRequests large;
  private final Logins logins;
  private final LoginDelays delays;
  private final AccountTree accounts;
  private final Gate gate;
  private final RateLimits rates;
  private final Traffic traffic;
  private final SlowCalls slowCalls;

  private final AuthPorts.@Nullable Audit audit;

  /// The open streams and waiting calls. Each is checked again when the policy has changed.
  private final Set<Lasting> lasting = new LinkedHashSet<>();

  /// A call that may still be running when its caller loses the right to make it.
  interface Lasting {
    void onPolicyChange();

    /// Tells this call that some token, which need not be its own, has been logged out.
    void onLogout();

    /// Ends this call if its token [has lapsed][Logins#hasLapsed].
    void endIfLapsed();
  }

  /// Creates the authorizer, and also registers the methods of etcd's `Auth` service.
  ///
  /// @param served the group `default`
  public Authorizer(
      ServedGroup served,
      MinPolicyVersions minVersions,
      Forwarder forwarder,
      AuthPorts ports,
      SlowCalls slowCalls,
      AccountTree accounts,
      RateLimits rates,
      Traffic traffic,
      int maxTxnOps) {
    this.rates = rates;
    this.traffic = traffic;
    this.accounts = accounts;
    this.gate = new Gate(served.node());
    this.node = served.node();
    this.served = served;
    this.slowCalls = slowCalls;
    this.maxTxnOps = maxTxnOps;
    this.large = new LargeRequests(maxTxnOps);
    this.minVersions = minVersions;
    this.logins = new Logins(served, ports);
    var passwords = new PasswordQueue(ports.worker());
    served.offer(
        AuthService.METHODS, new AuthService(served, minVersions, ports.passwords(), passwords));
    this.delays = new LoginDelays(node, node::log);
    served.offer(
        LoginService.METHODS,
        new LoginService(served, logins, ports, passwords, delays, forwarder));
    served.offer(PermissionService.METHODS, new PermissionService(served));
    logins.onLogout(() -> List.copyOf(lasting).forEach(Lasting::onLogout));
    this.audit = ports.audit();
    minVersions.onPolicyChange(() -> List.copyOf(lasting).forEach(Lasting::onPolicyChange));
    if (ports.signedTokens() != null) {
      checkTokens();
    }
    if (ports.revocations() != null) {
      SharedRevocations.start(served, ports.revocations());
    }
  }

  private void checkTokens() {
    List.copyOf(lasting).forEach(Lasting::endIfLapsed);
    node.after(TOKEN_CHECK_NANOS, this::checkTokens);
  }

  /// Wraps the methods, so that only callers with the required rights reach them.
  ///
  /// @param declared gives the declaration of a method by its full name
  /// @param isMetered false for forwarded calls, which the client's own node counts
  public RpcMethods protect(
      RpcMethods all, Function<String, ApiMethod<?>> declared, boolean isMetered) {
    return all.map(
        declared,
        (method, rpc) ->
            (metadata, request, reply) ->
                new AuthorizedCall(this, method, rpc, metadata, request, reply, isMetered).begin(),
        (method, rpc) ->
            (metadata, responses) ->
                new AuthorizedStream(this, method, rpc, metadata, responses, isMetered).begin());
  }

  /// The number of logins that failed because of a wrong password or an unknown user name.
  public long failedLogins() {
    return delays.failures();
  }

  MinPolicyVersions minVersions() {
    return minVersions;
  }

  /// Runs an action in the next turn of the node loop.
  void later(Runnable action) {
    node.after(0, action);
  }

  /// Lets a read wait until its caller's account has room for a response of `bytes` bytes: see
  /// [ResponseWait#begin].
  void awaitResponse(Charge charge, long bytes, Consumer<Boolean> then) {
    ResponseWait.begin(node, charge, bytes, then);
  }

  /// Creates the [CheckedCaller] for one call. The code that calls this method must release that
  /// object's memory charge.
  CheckedCaller caller(
      ApiMethod<?> method, Rpc.Metadata metadata, Responder client, Supplier<Demand> standing) {
    var timer = method.isTimed() ? slowCalls.newTimer() : CallTimer.NONE;
    var ofTransport = client.charge();
    var charge =
        !ofTransport.equals(Charge.NONE)
            ? ofTransport.retain()
            : accounts.openAlone(metadata.credentials().address(), () -> {}, Prices.CALL_BYTES);
    var caller =
        new CheckedCaller(
            minVersions, logins, method, metadata.credentials(), timer, charge, gate, standing);

    if (audit != null) {
      caller.auditBy(new AuditedCall(this, audit, method, metadata, caller));
    }
    return caller;
  }

  /// Charges a call whose request is still arriving to the account of its caller.
  public void identify(Charge charge, Rpc.Metadata metadata) {
    identify(
        charge,
        metadata,
        minVersions.policy().isEnabled() ? logins.userOf(metadata.credentials()) : null);
  }

  /// Identifies the caller, and moves the call's memory charge to that caller's account.
  ///
  /// @return whether the caller has all rights, which is so for a user with the role `root`, and
  ///   while authentication is off
  boolean identify(CheckedCaller caller, Rpc.Metadata metadata) {
    boolean hasUsers = minVersions.policy().isEnabled();
    var user = hasUsers ? caller.claimedUser() : null;
    var group = identify(caller.charge(), metadata, user);
    caller.meterBy(
        traffic.meter(group, user == null ? "" : user.name(), metadata.credentials().address()));
    return !hasUsers || (user != null && user.isRoot());
  }

  /// Charges a call's memory to an account. A tenant's user is charged in the tenant's own group
  /// (its home group), whichever group the call names.
  ///
  /// @return the name of the group to which the account belongs
  private String identify(Charge charge, Rpc.Metadata metadata, @Nullable User user) {
    var directory = served.store().groups();
    var group = metadata.groupName();

    if (user != null && user.hasHome()) {
      group = requireNonNullElse(directory.nameOf(user.home()), AccountTree.STRANGERS);
    } else if ((user == null && minVersions.policy().isEnabled())
        || (!group.equals(GroupEntry.DEFAULT) && directory.named(group) == null)) {
      group = AccountTree.STRANGERS;
    }
    var name = user == null ? "" : user.name();
    charge.chargeTo(group, name);
    gate.onCall(group, name);
    return group;
  }

  /// Returns the traffic meter of a call. A call that ended before its caller was identified is
  /// counted under the shared account for unidentified callers.
  Traffic.Meter meterOf(CheckedCaller caller, Rpc.Metadata metadata) {
    var meter = caller.meter();
    return meter != null
        ? meter
        : traffic.meter(AccountTree.STRANGERS, "", metadata.credentials().address());
  }

  Traffic traffic() {
    return traffic;
  }

  long now() {
    return node.now();
  }

  long wallMillis() {
    return node.wallMillis();
  }

  RateLimits rates() {
    return rates;
  }

  Gate gate() {
    return gate;
  }

  LargeRequests.Intake intake(ApiMethod<?> method, CheckedCaller caller, Rpc.Metadata metadata) {
    return large.new Intake(method, caller, () -> identify(caller, metadata));
  }

  Demand demand(ApiMethod<?> method, Rpc.Metadata metadata, Bytes request) {
    return method.demand(metadata, request, maxTxnOps);
  }

  SlowCalls slowCalls() {
    return slowCalls;
  }

  /// Returns the names of the groups that a call concerns. A tenant calls its own group `default`,
  /// but that group is listed under its real name.
  List<String> groupsOf(
      ApiMethod<?> method, Rpc.Metadata metadata, Bytes request, CheckedCaller caller) {
    var groups = served.store().groups();
    return method.groupsOf(metadata, request, groups).stream()
        .map(named -> groups.resolve(named, caller.home()))
        .toList();
  }

  /// Returns how long a call to these groups is delayed because they have local reads enabled,
  /// which makes their replicas apply writes late. A commit across groups is delayed three times as
  /// long, because it takes three steps.
  long applyDelayNanos(List<String> groups) {
    long longest = 0;
    for (var name : groups) {
      var entry = served.store().groups().named(name);
      if (entry != null) {
        longest =
            Math.max(longest, served.store().plan().confirmed(entry).options().applyDelayNanos());
      }
    }
    return groups.size() > 1 ? 3 * longest : longest;
  }

  void add(Lasting call) {
    lasting.add(call);
  }

  void remove(Lasting call) {
    lasting.remove(call);
  }
}
