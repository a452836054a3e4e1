package io.quorate.server.gateway;

import io.quorate.services.ClientApi;
import java.util.List;
import java.util.stream.Stream;

/// The paths of the API's methods (etcd-J1, J8).
public final class Routes {
  static final String OWN_PREFIX = "/quorate/v1/";
  static final List<String> PREFIXES = List.of("/v3/", "/v3beta/", OWN_PREFIX);

  private static final String OWN_PACKAGE = "quorate.v1.";

  private Routes() {}

  /// Returns the HTTP paths at which a method is served.
  ///
  /// @param method a full name, such as `etcdserverpb.KV/Put`
  /// @return empty for `RangeStream`, which has no path in etcd either
  public static List<String> of(String method) {
    if (method.startsWith(OWN_PACKAGE)) {
      return List.of(OWN_PREFIX + method.substring(OWN_PACKAGE.length()));
    }
    return ClientApi.named(method).paths().stream()
        .flatMap(path -> Stream.of("/v3/" + path, "/v3beta/" + path))
        .toList();
  }
}
