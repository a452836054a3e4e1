package io.quorate.services.auth;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.api.errors.Failure;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.Verdict;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.Permit;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.Rights;
import io.quorate.store.cluster.users.User;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The client of one call or stream, and its rights as of the last check.
public final class CheckedCaller {
  private final MinPolicyVersions minVersions;
  private final Logins logins;
  private final ApiMethod<?> method;
  private final Credentials credentials;

  private Permit permit = Permit.ANONYMOUS;

  /// The token and its user as they were when the token was first accepted. They are kept because a
  /// call may continue after its token has expired.
  private Logins.@Nullable Login loggedIn;

  /// The user's home group (the group of its tenant), as of the last check that found the user.
  private int home = User.NO_HOME;

  /// Whether the call has been routed to its group. From then on, the call ends if its user gets
  /// another home group, which is the group that `default` stands for.
  private boolean isRouted;

  /// The user's name for the audit log; empty if no user is known.
  private String name = "";

  CheckedCaller(
      MinPolicyVersions minVersions, Logins logins, ApiMethod<?> method, Credentials credentials) {
    this.minVersions = minVersions;
    this.logins = logins;
    this.method = method;
    this.credentials = credentials;
  }

  public Permit permit() {
    return permit;
  }

  /// See [Caller#home].
  public int home() {
    return home;
  }

  public void onRouted() {
    isRouted = true;
  }

  /// Whether the caller may be a tenant's user that this node does not know as one yet. For such a
  /// user, `default` stands for the tenant's own group. So the call must not be routed to the real
  /// `default` before the node has caught up with the policy.
  private boolean mayHaveUnknownHome(Rpc.Metadata metadata) {
    boolean hasCredentials =
        credentials.token() != null
            || credentials.commonName() != null
            || credentials.tenantUser() != null;
    if (!minVersions.policy().isEnabled()
        || isRouted
        || home != User.NO_HOME
        || !hasCredentials
        || !method.scope().isRouted()
        || !metadata.groupName().equals(GroupEntry.DEFAULT)) {
      return false;
    }
    // A diagnostic call does not wait for this node to catch up while `default` has no leader. A
    // monitoring user needs no role, and must still get the status of a node that has no quorum.
    if (method.scope() == Scope.DIAGNOSTIC && !minVersions.knowsLeader()) {
      return false;
    }
    var user = permit.user() == null ? currentUser() : permit.user();
    return user == null || user.roles().isEmpty();
  }

  /// Returns the current policy's record of the user whom the credentials name; null if the user's
  /// login has ended.
  private @Nullable User currentUser() {
    var claimed = claimedUser();
    var present = claimed == null ? null : minVersions.policy().user(claimed.name());
    return claimed != null && present != null && present.continues(claimed) ? present : null;
  }

  public String name() {
    return name;
  }

  /// Whether the token that was accepted earlier has been logged out since.
  public boolean isLoggedOut() {
    return loggedIn != null && logins.isLoggedOut(loggedIn.token());
  }

  /// Whether the token that was accepted earlier has lapsed since: see [Logins#hasLapsed].
  public boolean hasLapsed() {
    return loggedIn != null && logins.hasLapsed(loggedIn);
  }

  /// Whether this call has presented a token that an earlier check accepted.
  public boolean hasLoggedIn() {
    return loggedIn != null;
  }

  /// See [Caller#isOutdated].
  public boolean isOutdated() {
    return permit.version() < minVersions.policy().versionOf(home);
  }

  /// Whether the last check of the caller's rights is still current, so that data may be sent
  /// without another check.
  public boolean isCurrent() {
    return !isOutdated() && !minVersions.isBehind(home);
  }

  /// Whether a group here holds data that a newer policy than this node's may protect.
  public boolean isBehind() {
    return minVersions.isBehind(home);
  }

  /// Whether a stream that was allowed under a version of the policy may send data without another
  /// check.
  public boolean maySend(long allowedIn) {
    return allowedIn >= minVersions.policy().versionOf(home) && !isBehind() && !hasLapsed();
  }

  /// The user whom the credentials name; null if this node knows none.
  public @Nullable User claimedUser() {
    return loggedIn != null ? loggedIn.user() : logins.userOf(credentials);
  }

  /// Passes a call if authentication is off, or if the caller is a known user. This does not yet
  /// authorize any request.
  public Verdict requireUser() {
    return isStranger()
        ? afterCatchUp(() -> isStranger() ? deny(strangersDenial()) : Verdict.PASS)
        : Verdict.PASS;
  }

  private Verdict afterCatchUp(Supplier<Verdict> verdict) {
    return Verdict.await(
        CallTimer.Phase.RIGHTS,
        call -> minVersions.catchUp(() -> call.resume(verdict.get()), call::refuse));
  }

  /// Refuses the present request. A change of the user's tenant ends a whole stream, and so does a
  /// request that cannot be decoded.
  public Verdict deny(Failure why) {
    boolean endsAll =
        why == Failure.MALFORMED_REQUEST || why == Failure.HOME_LOST || why == Failure.HOME_CHANGED;
    return new Verdict.Refuse(method.errorOf(why), !endsAll);
  }

  private Failure strangersDenial() {
    if (credentials.token() != null) {
      return Failure.INVALID_TOKEN;
    }
    name = requireNonNullElse(credentials.commonName(), "");
    return credentials.commonName() == null ? Failure.USER_EMPTY : Failure.PERMISSION_DENIED;
  }

  private boolean isStranger() {
    return minVersions.policy().isEnabled() && claimedUser() == null;
  }

  /// Checks a request against this node's copy of the policy. If that copy denies the request, the
  /// node catches up and checks it against the newest policy.
  ///
  /// @param onCaughtUp runs if the newest policy has allowed the request
  public Verdict check(Supplier<Demand> demand, Rpc.Metadata metadata, Runnable onCaughtUp) {
    var denial = denial(demand);
    if (denial == null && !mayHaveUnknownHome(metadata)) {
      return Verdict.PASS;
    } else if (denial != null && demand.get().invalid() != null) {
      return Verdict.refuse(denial);
    }
    return checkNewest(demand, onCaughtUp);
  }

  public Verdict checkNewest(Supplier<Demand> demand, Runnable onAllowed) {
    return afterCatchUp(() -> {
      var denial = denial(demand);
      if (denial != null) {
        return deny(denial);
      }
      onAllowed.run();
      return Verdict.PASS;
    });
  }

  /// Checks a call that has passed its stages against the newest policy.
  ///
  /// @param failed receives the error if this node cannot catch up with that policy
  public void checkNewest(
      Supplier<Demand> demand,
      Runnable allowed,
      Consumer<Failure> denied,
      Consumer<RpcError> failed) {
    minVersions.catchUp(
        () -> {
          var denial = denial(demand);
          if (denial == null) {
            allowed.run();
          } else {
            denied.accept(denial);
          }
        },
        failed);
  }

  /// Returns the reason why this node's policy denies a request. If the policy allows the request,
  /// this method renews the caller's permit and returns null.
  public @Nullable Failure denial(Supplier<Demand> asked) {
    var policy = minVersions.policy();
    if (!policy.isEnabled()) {
      permit =
          policy.version() == 0
              ? Permit.ANONYMOUS
              : new Permit(policy.version(), null, Rights.ROOT);
      return null;
    }
    var demand = asked.get();
    if (demand.suffices() == null
        && demand.invalid() == null
        && method.scope().isRouted()
        && hasHome()) {
      // A stream in `default` can be opened without a user, but one in a tenant's group cannot.
      demand = Demand.ANY_USER;
    }
    var suffices = demand.suffices();
    if (suffices == null) {
      permit = new Permit(policy.version(), null, Rights.NONE);
      return demand.invalid();
    }
    var unknown =
        credentials.token() == null
            ? checkCertificate(policy, demand)
            : checkToken(policy, credentials.token(), demand);
    if (unknown != null) {
      return unknown;
    }
    var user = requireNonNull(policy.user(name));
    if (user.home() == User.LOST_HOME && (method.scope().isRouted() || !demand.uses().isEmpty())) {
      return Failure.HOME_LOST;
    } else if (isRouted && user.home() != home) {
      return Failure.HOME_CHANGED;
    }
    home = user.home();
    var rights = policy.rightsOf(user);
    if (!rights.isRoot() && !(suffices.test(user) && mayUse(rights, demand))) {
      return Failure.PERMISSION_DENIED;
    }
    permit = new Permit(policy.version(), user, rights);
    return null;
  }

  private boolean hasHome() {
    if (home != User.NO_HOME) {
      return true;
    }
    var user = currentUser();
    return user != null && user.hasHome();
  }

  /// Checks that the client's certificate names a user, and sets `name`. The errors follow etcd-A7.
  private @Nullable Failure checkCertificate(Policy policy, Demand demand) {
    var commonName = credentials.certifiedName(policy);
    if (commonName == null) {
      return Failure.USER_EMPTY;
    }
    name = commonName;
    if (policy.user(name) != null) {
      return null;
    }
    return demand.uses().isEmpty() && !name.isEmpty()
        ? Failure.USER_NOT_FOUND
        : Failure.PERMISSION_DENIED;
  }

  /// Checks that the token is valid, and sets `name` to its user.
  private @Nullable Failure checkToken(Policy policy, String token, Demand demand) {
    if (loggedIn != null) {
      var present = policy.user(loggedIn.user().name());
      return present != null && present.continues(loggedIn.user()) && !isLoggedOut()
          ? null
          : Failure.INVALID_TOKEN;
    }
    var login = logins.find(token);
    if (login == null) {
      return Failure.INVALID_TOKEN;
    }
    name = login.user().name();
    if (login.isOld() && demand.hasKeys()) {
      return Failure.OLD_TOKEN;
    }
    loggedIn = login;
    return null;
  }

  /// Whether the rights cover all keys that a call uses. A group that does not exist is treated
  /// like one in which the caller has no permissions.
  private boolean mayUse(Rights rights, Demand demand) {
    for (var use : demand.uses()) {
      boolean isHome = GroupDirectory.meansHome(use.group(), home);
      var number = isHome ? OptionalInt.of(home) : minVersions.numberOf(use.group());
      if (number.isEmpty() || !use.isAllowed(rights, number.getAsInt())) {
        return false;
      }
    }
    return true;
  }
}
