package io.quorate.server.config;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.quorate.store.cluster.directory.GroupEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A listen or advertise URL of a node.
///
/// @param url the URL as configured, which is also the form in which it is advertised
/// @param host the host of the URL; `localhost` for a Unix socket
/// @param port the port; in a listen URL, 0 means any free port; -1 for a Unix socket
public record Endpoint(String url, String host, int port) {
  private static final int MOST_PORT = 65_535;
  private static final String HTTPS = "https://";

  private static final Pattern UNIX_SOCKET = Pattern.compile("unixs?://(.*)");
  private static final Pattern WITH_GROUP = Pattern.compile("(https?://[^/]+)/(.+)");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("https?://([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+(?:%[^]]+)?]):([0-9]{1,9})");

  /// Parses a comma-separated list of URLs.
  ///
  /// @param flag the name of the flag, for error messages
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

  /// Parses a list of client URLs, each of which may end with the name of a group.
  ///
  /// @param parser parses a list of URLs without groups
  static List<Endpoint> listWithGroups(
      String flag, String text, BiFunction<String, String, List<Endpoint>> parser) {
    if (text.isBlank()) {
      return parser.apply(flag, text);
    }
    var endpoints = new ArrayList<Endpoint>();
    for (var each : text.split(",", -1)) {
      var url = each.strip();
      var parts = WITH_GROUP.matcher(url);
      if (!parts.matches()) {
        endpoints.add(url.isEmpty() ? parse(flag, url) : parser.apply(flag, url).getFirst());
      } else if (!GroupEntry.isName(parts.group(2)) || parts.group(2).equals(GroupEntry.DEFAULT)) {
        throw new UsageException(
            "--%s: \"%s\" must end with the port, or with the name of a group other than default, as in http://10.0.0.1:2381/events"
                .formatted(flag, url));
      } else {
        var plain = parser.apply(flag, parts.group(1)).getFirst();
        endpoints.add(new Endpoint(url, plain.host, plain.port));
      }
    }
    return List.copyOf(endpoints);
  }

  /// The group that a client URL names; empty if it names none.
  public Optional<String> group() {
    var parts = WITH_GROUP.matcher(url);
    return parts.matches() ? Optional.of(parts.group(2)) : Optional.empty();
  }

  /// Parses one URL.
  ///
  /// @param flag the name of the flag, for error messages
  public static Endpoint parse(String flag, String text) {
    if (text.matches("unixs?:.*")) {
      return ofSocket(flag, text);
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

  private static Endpoint ofSocket(String flag, String text) {
    if (!flag.contains("client") && !flag.contains("metrics")) {
      throw new UsageException(
          "--%s: \"%s\" is not supported between nodes: use http:// or https://"
              .formatted(flag, text));
    } else if (!text.matches("unixs?://[^\\x00?#]*[^\\x00?#/]")) {
      throw new UsageException(
          "--%s: \"%s\" must name a file, as in unix:///run/quorate.sock".formatted(flag, text));
    }
    return new Endpoint(text, "localhost", -1);
  }

  /// The file of a Unix socket. As in etcd, `unix://localhost:2379` names the file `localhost:2379`
  /// in the working directory.
  public Optional<Path> socketFile() {
    var parts = UNIX_SOCKET.matcher(url);
    return parts.matches() ? Optional.of(Path.of(parts.group(1))) : Optional.empty();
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

  /// Whether the URLs of a flag may have port 0, which stands for any free port. That is not
  /// allowed in the URLs that other nodes connect to.
  private static boolean mayHaveAnyPort(String flag) {
    return flag.startsWith("listen-") || flag.equals("advertise-client-urls");
  }

  /// The address to bind.
  ///
  /// @throws IllegalStateException if the host is not an IP address
  public SocketAddress bindAddress() {
    var file = socketFile();
    if (file.isPresent()) {
      // Each of Netty's transports has its own type for the address of a Unix socket.
      return Epoll.isAvailable()
          ? new DomainSocketAddress(file.get().toString())
          : UnixDomainSocketAddress.of(file.get());
    }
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
    return url.startsWith(HTTPS) || url.startsWith("tls://") || url.startsWith("unixs://");
  }

  /// Returns the scheme that this kind of URL has with or without TLS, such as `https://` or
  /// `http://`.
  public String scheme(boolean withTls) {
    if (url.startsWith("http")) {
      return withTls ? HTTPS : "http://";
    } else if (url.startsWith("unix")) {
      return withTls ? "unixs://" : "unix://";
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
