package io.quorate.client.shell;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses the endpoints that a program names.
public final class Addresses {
  private static final String HTTP = "http://";
  private static final String HTTPS = "https://";
  private static final int MAX_PORT = 65_535;
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("([A-Za-z0-9._-]+|\\[[0-9a-fA-F:.]+(?:%[A-Za-z0-9._-]+)?]):[0-9]{1,5}");

  private Addresses() {}

  /// Parses endpoints, and returns each as `HOST:PORT`, or as `https://HOST:PORT` if it uses TLS.
  ///
  /// @param endpoints the endpoints; each element may itself be a comma-separated list
  /// @param tlsByDefault whether an endpoint without a scheme uses TLS
  public static List<String> parse(List<String> endpoints, boolean tlsByDefault) {
    var all =
        endpoints.stream()
            .flatMap(each -> Arrays.stream(each.strip().split("\\s*,[\\s,]*")))
            .map(each -> address(each, tlsByDefault))
            .toList();
    if (all.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one endpoint");
    }
    return all;
  }

  /// Converts a member's client URL to an address, or returns nothing if the client cannot use the
  /// URL.
  ///
  /// @param given the addresses that the client was configured with. A client never changes from
  ///   TLS to plaintext by itself
  /// @param hasTlsSettings whether the client can use TLS even if none of the given addresses does
  public static Optional<String> ofUrl(String url, List<String> given, boolean hasTlsSettings) {
    try {
      return Optional.of(address(url, false))
          .filter(address ->
              (usesTls(address) && hasTlsSettings)
                  || given.stream().anyMatch(each -> usesTls(each) == usesTls(address)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  static boolean usesTls(String address) {
    return address.startsWith(HTTPS);
  }

  static String withoutScheme(String address) {
    return address.replaceFirst("^https?://", "");
  }

  private static String address(String endpoint, boolean tlsByDefault) {
    boolean isSecure = usesTls(endpoint) || (tlsByDefault && !endpoint.startsWith(HTTP));
    return (isSecure ? HTTPS : "") + hostAndPort(endpoint);
  }

  private static String hostAndPort(String endpoint) {
    var text = withoutScheme(endpoint).replaceFirst("/$", "");
    var named = text.contains(":") && !text.endsWith("]") ? text : text + ":2379";
    if (endpoint.matches("unixs?://.*")) {
      throw new IllegalArgumentException(
          "\"%s\" is a Unix socket, which only etcd's clients can use: name HOST:PORT"
              .formatted(endpoint));
    } else if (text.matches("[^/]+:[0-9]+/[A-Za-z0-9][A-Za-z0-9._-]*")) {
      throw new IllegalArgumentException(
          "\"%s\" is not an endpoint (expected HOST:PORT): leave out the path, because the port alone selects a group"
              .formatted(endpoint));
    } else if (!HOST_AND_PORT.matcher(named).matches()) {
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
