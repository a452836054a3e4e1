package io.quorate.services.auth;

import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.MethodTable;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.request.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Knows the logins, and tells the calls that last when their rights may have changed. Each call
/// has a [CheckedCaller], which checks its rights.
///
/// A user who has no permission at all in a group gets the same error as if the group did not
/// exist.
public final class Authorizer {
  public static final List<MethodTable<?>> TABLES =
      List.of(AuthService.METHODS, LoginService.METHODS, PermissionService.METHODS);

  private static final long TOKEN_CHECK_NANOS = 1_000_000_000;

  private final Node<Outcome> node;
  private final MinPolicyVersions minVersions;
  private final Logins logins;
  private final LoginDelays delays;

  /// The open streams and waiting calls. Each is checked again when the policy has changed.
  private final Set<Lasting> lasting = new LinkedHashSet<>();

  /// A call that may still be running when its caller loses the right to make it.
  public interface Lasting {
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
      ServedGroup served, MinPolicyVersions minVersions, Forwarder forwarder, AuthPorts ports) {
    this.node = served.node();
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

  /// The number of logins that failed because of a wrong password or an unknown user name.
  public long failedLogins() {
    return delays.failures();
  }

  public CheckedCaller caller(ApiMethod<?> method, Credentials credentials) {
    return new CheckedCaller(minVersions, logins, method, credentials);
  }

  /// The user whom credentials name; null if this node knows none, or if authentication is off.
  public @Nullable User userOf(Credentials credentials) {
    return minVersions.policy().isEnabled() ? logins.userOf(credentials) : null;
  }

  public void add(Lasting call) {
    lasting.add(call);
  }

  public void remove(Lasting call) {
    lasting.remove(call);
  }
}
