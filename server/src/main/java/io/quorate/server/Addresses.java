package io.quorate.server;

import io.quorate.server.config.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Converts between the URLs in flags and socket addresses.
final class Addresses {
  private Addresses() {}

  /// The distinct addresses to bind. Different URLs may mean the same address, such as `localhost`
  /// and `127.0.0.1`.
  static List<SocketAddress> toBind(List<Endpoint> endpoints) {
    return endpoints.stream().map(Endpoint::bindAddress).distinct().toList();
  }

  static String urls(List<Endpoint> endpoints) {
    return String.join(", ", endpoints.stream().map(Endpoint::url).toList());
  }

  /// Formats bound socket addresses as URLs, such as `http://127.0.0.1:41327`.
  ///
  /// @param at the listen URLs, which supply the schemes
  private static String urlsOf(List<? extends SocketAddress> sockets, List<Endpoint> at) {
    var urls = new LinkedHashSet<String>();
    for (var socket : sockets) {
      if (!(socket instanceof InetSocketAddress bound)) {
        continue;
      }
      int port = bound.getPort();
      int asked = at.stream().anyMatch(endpoint -> endpoint.port() == port) ? port : 0;
      var address = bound.getAddress();
      for (var endpoint : at.stream().filter(each -> each.socketFile().isEmpty()).toList()) {
        var wanted = ((InetSocketAddress) endpoint.bindAddress()).getAddress();
        if (endpoint.port() == asked
            && (wanted.equals(address)
                || (wanted.isAnyLocalAddress() && address.isAnyLocalAddress()))) {
          urls.add(
              endpoint.scheme(endpoint.isTls()) + socket.toString().replaceFirst("^[^/]*/", ""));
        }
      }
    }
    return String.join(", ", urls);
  }

  /// Returns a message that names the actual ports of a listener, or nothing unless one of its
  /// configured ports is 0.
  static Optional<String> chosenPorts(
      String flag, List<Endpoint> at, List<? extends SocketAddress> bound) {
    return at.stream().anyMatch(endpoint -> endpoint.port() == 0)
        ? Optional.of("--%s=%s: listening at %s".formatted(flag, urls(at), urlsOf(bound, at)))
        : Optional.empty();
  }

  /// Returns the exception for a listener whose addresses cannot be bound.
  ///
  /// @param listener what the listener serves, such as "client" or "metrics"
  static IOException cannotBind(String listener, List<Endpoint> at, Throwable why) {
    return new IOException(
        "cannot bind the %s listener %s: %s".formatted(listener, urls(at), reason(why)), why);
  }

  private static String reason(Throwable e) {
    var root = e;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    var message = root.getMessage();
    return message == null ? root.toString() : message;
  }
}
