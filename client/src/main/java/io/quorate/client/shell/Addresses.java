package io.quorate.client.shell;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses the endpoints that a program names.
public final class Addresses {
  private static final int MAX_PORT = 65_535;
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("([A-Za-z0-9._-]+|\\[[0-9a-fA-F:.]+(?:%[A-Za-z0-9._-]+)?]):[0-9]{1,5}");

  private Addresses() {}

  /// Returns each endpoint as `HOST:PORT`.
  ///
  /// @param endpoints each may be a list with commas
  public static List<String> parse(List<String> endpoints) {
    var all =
        endpoints.stream()
            .flatMap(each -> Arrays.stream(each.strip().split("\\s*,[\\s,]*")))
            .map(Addresses::hostAndPort)
            .toList();
    if (all.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one endpoint");
    }
    return all;
  }

  /// Returns a member's client URL as `HOST:PORT`; empty if the client cannot use it.
  public static Optional<String> ofUrl(String url) {
    try {
      return Optional.of(hostAndPort(url));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String hostAndPort(String endpoint) {
    if (endpoint.startsWith("https://")) {
      throw new IllegalArgumentException(endpoint + ": TLS is not supported yet, use http://");
    }
    var text = endpoint.replaceFirst("^http://", "").replaceFirst("/$", "");
    var named = text.contains(":") && !text.endsWith("]") ? text : text + ":2379";
    if (!HOST_AND_PORT.matcher(named).matches()) {
      throw new IllegalArgumentException(
          "\"%s\" is not an endpoint (expected HOST:PORT, such as 127.0.0.1:2379)"
              .formatted(endpoint));
    }
    int port = Integer.parseInt(named.substring(named.lastIndexOf(':') + 1));
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "\"%s\" must have a port from 1 to %s".formatted(endpoint, MAX_PORT));
    }
    return named;
  }
}
