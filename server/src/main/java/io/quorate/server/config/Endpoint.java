package io.quorate.server.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A listen or advertise URL of a node.
///
/// @param url the URL as configured, which is also sent to others
/// @param port 0 for any free port, where listening
public record Endpoint(String url, String host, int port) {
  private static final int MOST_PORT = 65_535;
  private static final String HTTPS = "https://";

  private static final Pattern OTHER_SCHEME = Pattern.compile("unixs?://.*");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("https?://([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+(?:%[^]]+)?]):([0-9]{1,9})");

  /// Parses a comma-separated list.
  ///
  /// @param flag for the message
  static List<Endpoint> list(String flag, String text) {
    if (text.isBlank()) {
      throw new UsageException(
          "--%s needs at least one URL, such as http://10.0.0.1:2379".formatted(flag));
    }
    return Arrays.stream(text.split(",", -1)).map(url -> parse(flag, url.strip())).toList();
  }

  /// Parses a comma-separated list of listen URLs. Hosts must be IP addresses, because a name can
  /// belong to several machines.
  static List<Endpoint> listToBind(String flag, String text) {
    var endpoints = list(flag, text);
    for (var endpoint : endpoints) {
      if (endpoint.address() == null) {
        throw new UsageException(
            "--%s: expected IP in URL for binding, as in http://0.0.0.0:2379, not \"%s\""
                .formatted(flag, endpoint.url));
      }
    }
    return endpoints;
  }

  /// Parses one URL.
  ///
  /// @param flag for the message
  public static Endpoint parse(String flag, String text) {
    if (OTHER_SCHEME.matcher(text).matches()) {
      throw new UsageException(
          "--%s: \"%s\" is not supported yet: use http:// or https://".formatted(flag, text));
    }
    if (!text.startsWith("http://") && !text.startsWith(HTTPS)) {
      throw new UsageException(
          "--%s: \"%s\" must begin with http:// or https://, as in http://10.0.0.1:2379"
              .formatted(flag, text));
    }
    var parts = HOST_AND_PORT.matcher(text);
    if (!parts.matches()) {
      throw new UsageException(
          "--%s: \"%s\" must consist of host and port only, as in http://10.0.0.1:2379"
              .formatted(flag, text));
    }
    int port = Integer.parseInt(parts.group(2));
    int least = mayHaveAnyPort(flag) ? 0 : 1;
    if (port < least || port > MOST_PORT) {
      throw new UsageException(
          "--%s: \"%s\" must have a port from %s to %s".formatted(flag, text, least, MOST_PORT));
    }
    return new Endpoint(text, hostOf(parts), port);
  }

  /// The endpoint of a listen URL that is not for HTTP; empty unless it has an IP address and a
  /// port.
  static Optional<Endpoint> toBind(String url, String hostAndPort) {
    var parts = HOST_AND_PORT.matcher(HTTPS + hostAndPort);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(new Endpoint(url, hostOf(parts), Integer.parseInt(parts.group(2))))
        .filter(endpoint -> endpoint.port <= MOST_PORT && endpoint.address() != null);
  }

  private static String hostOf(Matcher parts) {
    return parts.group(1).replaceAll("[\\[\\]]", "");
  }

  /// Whether port 0 is allowed. It is not where other nodes connect.
  private static boolean mayHaveAnyPort(String flag) {
    return flag.startsWith("listen-") || flag.equals("advertise-client-urls");
  }

  /// The address to bind.
  ///
  /// @throws IllegalStateException if the host is not an IP address
  public InetSocketAddress bindAddress() {
    var address = address();
    if (address == null) {
      throw new IllegalStateException(url + " has no IP address to bind");
    }
    return new InetSocketAddress(address, port);
  }

  /// The address to connect to. Host names stay unresolved.
  public InetSocketAddress dialAddress() {
    var address = address();
    return address == null
        ? InetSocketAddress.createUnresolved(host, port)
        : new InetSocketAddress(address, port);
  }

  /// Whether connections use TLS.
  public boolean isTls() {
    return url.startsWith(HTTPS) || url.startsWith("tls://");
  }

  /// The scheme that this kind of URL has with TLS, or without it, such as `https://`.
  public String scheme(boolean withTls) {
    if (url.startsWith("http")) {
      return withTls ? HTTPS : "http://";
    }
    return withTls ? "tls://" : "tcp://";
  }

  public boolean isLoopback() {
    var address = address();
    return address != null && address.isLoopbackAddress();
  }

  /// The IP address of the host if no lookup is needed; otherwise null.
  private @Nullable InetAddress address() {
    if (host.equalsIgnoreCase("localhost")) {
      return InetAddress.getLoopbackAddress();
    }
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  @Override
  public String toString() {
    return url;
  }
}
