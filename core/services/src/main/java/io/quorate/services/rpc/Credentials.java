package io.quorate.services.rpc;

import io.quorate.api.connection.Headers;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Who a client claims to be. A token takes precedence over a certificate (etcd-A18).
///
/// @param token the token that the client has sent
/// @param commonName the CN of the client's verified certificate
/// @param address the client's IP address; empty if it is unknown
public record Credentials(@Nullable String token, @Nullable String commonName, String address) {
  public static final Credentials NONE = new Credentials(null, null, "");

  private static final String BEARER = "Bearer ";

  /// Finds the token in the headers of a request (etcd-A2).
  static Credentials parse(Function<String, @Nullable String> headers) {
    var token = headers.apply(Headers.TOKEN);
    if (token == null) {
      token = headers.apply(Headers.AUTHORIZATION);
    }
    if (token == null) {
      return NONE;
    }
    return new Credentials(
        token.startsWith(BEARER) ? token.substring(BEARER.length()) : token, null, "");
  }

  /// Leaves out the token, which is a secret.
  @Override
  public String toString() {
    return "Credentials[commonName=" + commonName + ", address=" + address + "]";
  }
}
