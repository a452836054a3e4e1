package io.quorate.server.config;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/// The URLs of a node.
///
/// @param advertiseClient URLs under which clients reach the node
/// @param takeOver listen URLs for clients, which etcd holds until the cut-over of a migration from
///   etcd
/// @param listenHttp separate URLs for HTTP clients; empty if they share the client URLs
/// @param listenMetrics additional URLs for health and metrics
public record UrlConfig(
    List<Endpoint> listenClient,
    List<Endpoint> advertiseClient,
    List<Endpoint> takeOver,
    List<Endpoint> listenHttp,
    List<Endpoint> listenMetrics,
    List<Endpoint> listenPeer) {

  static UrlConfig of(Flags flags) {
    var listenClient = flags.get(ServerFlags.LISTEN_CLIENT_URLS);
    var listenHttp = flags.get(ServerFlags.LISTEN_CLIENT_HTTP_URLS);
    if (flags.isGiven(ServerFlags.LISTEN_CLIENT_URLS)
        && !flags.isGiven(ServerFlags.ADVERTISE_CLIENT_URLS)) {
      throw new UsageException(
          "--advertise-client-urls is required when --listen-client-urls is set explicitly");
    }
    var takeOver = flags.get(ServerFlags.TAKE_OVER_CLIENT_URLS);
    var advertised = flags.get(ServerFlags.ADVERTISE_CLIENT_URLS);
    requireApart(listenClient, listenHttp);
    requireOneGroupEach(listenClient);
    requireOneGroupEach(takeOver);
    requireFreeUntilCutOver(takeOver, listenClient);
    requireSameGroups(
        Stream.concat(listenClient.stream(), takeOver.stream()).toList(), advertised, flags);
    return new UrlConfig(
        listenClient,
        advertised,
        takeOver,
        listenHttp,
        flags.get(ServerFlags.LISTEN_METRICS_URLS),
        flags.get(ServerFlags.LISTEN_PEER_URLS));
  }

  public boolean hasOnlyTlsForPeers() {
    return listenPeer.stream().allMatch(Endpoint::isTls);
  }

  /// Refuses an address that is listed both for gRPC only and for HTTP only (etcd-G10).
  private static void requireApart(List<Endpoint> grpc, List<Endpoint> http) {
    for (var endpoint : http) {
      if (grpc.stream()
          .anyMatch(
              other -> other.port() != 0 && other.bindAddress().equals(endpoint.bindAddress()))) {
        throw new UsageException(
            "--listen-client-urls and --listen-client-http-urls must differ, but both contain "
                + endpoint);
      }
    }
  }

  /// Requires a separate address for each group. Clients drop the path of a URL, so only the
  /// address tells the groups apart.
  private static void requireOneGroupEach(List<Endpoint> urls) {
    var groups = new HashMap<SocketAddress, Endpoint>();
    for (var url : urls) {
      var other = groups.put(url.bindAddress(), url);
      if (other != null && !other.group().equals(url.group())) {
        throw new UsageException(
            "%s and %s have the same address: give each group a port of its own"
                .formatted(other, url));
      }
    }
  }

  private static void requireFreeUntilCutOver(List<Endpoint> takeOver, List<Endpoint> listen) {
    for (var url : takeOver) {
      if (url.socketFile().isPresent()) {
        throw new UsageException(
            "--take-over-client-urls cannot have a Unix socket, such as " + url);
      } else if (listen.stream().anyMatch(other -> other.bindAddress().equals(url.bindAddress()))) {
        throw new UsageException(
            "--listen-client-urls and --take-over-client-urls both contain %s: give the node a port of its own beside etcd's"
                .formatted(url));
      }
    }
  }

  /// Requires a listen URL for each group that an advertised URL names. Otherwise a client that
  /// takes its endpoints from the member list would reach another group at that URL.
  private static void requireSameGroups(
      List<Endpoint> listen, List<Endpoint> advertised, Flags flags) {
    var served = listen.stream().flatMap(url -> url.group().stream()).toList();
    var named = advertised.stream().flatMap(url -> url.group().stream()).toList();
    for (var group : named) {
      if (!served.contains(group)) {
        throw new UsageException(
            "--advertise-client-urls names the group %s, but no listen URL does: add /%s there too"
                .formatted(group, group));
      }
    }
    served.stream()
        .filter(group -> !named.contains(group))
        .distinct()
        .forEach(group ->
            flags.warn(
                "--advertise-client-urls has no URL that ends with /%s, so the clients of that group cannot find this node in the list of members"
                    .formatted(group)));
  }
}
