package io.quorate.services.rpc;

import io.quorate.api.connection.Headers;
import io.quorate.store.cluster.users.Policy;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Who a client claims to be. A token takes precedence over a certificate (etcd-A18).
///
/// @param token the token that the client has sent
/// @param commonName the CN of the client's verified certificate
/// @param address the client's IP address; empty if it is unknown
/// @param isVouchedFor whether the connection shows a reason for trust that these fields lack: it
///   comes from the node's own address, or has a verified certificate that names no user
/// @param tenantUser the CN of a verified certificate that counts only if it names a tenant's user
public record Credentials(
    @Nullable String token,
    @Nullable String commonName,
    String address,
    boolean isVouchedFor,
    @Nullable String tenantUser) {
  public static final Credentials NONE = new Credentials(null, null, "");

  private static final String BEARER = "Bearer ";

  public Credentials(@Nullable String token, @Nullable String commonName, String address) {
    this(token, commonName, address, false, null);
  }

  /// Whether the client is on the host of the node that it has called, or has a verified
  /// certificate. A client without an address uses a Unix socket, or is in the node's process.
  /// Other loopback addresses do not count, because proxies use them for the calls of other hosts.
  public boolean isTrusted() {
    return isVouchedFor
        || commonName != null
        || address.isEmpty()
        || address.equals("127.0.0.1")
        || address.equals("0:0:0:0:0:0:0:1");
  }

  /// Returns these credentials, marked as coming from a trusted connection. See [#isVouchedFor].
  public Credentials vouchedFor() {
    return isTrusted() ? this : new Credentials(token, null, address, true, tenantUser);
  }

  /// Adds the CN of a certificate as [#tenantUser], unless there is a token, which takes
  /// precedence.
  public Credentials orTenantUser(String name) {
    return token != null ? this : new Credentials(null, commonName, address, isVouchedFor, name);
  }

  /// The name that the certificate gives the client under this policy; null if it gives none.
  public @Nullable String certifiedName(Policy policy) {
    var user = tenantUser == null ? null : policy.user(tenantUser);
    return user != null && user.isTenantUser() ? tenantUser : commonName;
  }

  /// Finds the token in the headers of a request (etcd-A2).
  static Credentials parse(Function<String, @Nullable String> headers) {
    var token = headers.apply(Headers.TOKEN);
    if (token == null) {
      token = headers.apply(Headers.AUTHORIZATION);
    }
    if (token == null) {
      return NONE;
    }
    boolean hasScheme = token.regionMatches(/* ignoreCase= */ true, 0, BEARER, 0, BEARER.length());
    return new Credentials(hasScheme ? token.substring(BEARER.length()) : token, null, "");
  }

  /// Describes the credentials without the token, which is a secret.
  @Override
  public String toString() {
    return "Credentials[commonName=" + commonName + ", address=" + address + "]";
  }
}
