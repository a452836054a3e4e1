package io.quorate.server.config;

import java.util.List;

/// The URLs of a node.
///
/// @param advertiseClient URLs under which clients reach the node
/// @param listenHttp separate URLs for HTTP clients; empty if they share the client URLs
/// @param listenMetrics additional URLs for health and metrics
public record UrlConfig(
    List<Endpoint> listenClient,
    List<Endpoint> advertiseClient,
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
    requireApart(listenClient, listenHttp);
    return new UrlConfig(
        listenClient,
        flags.get(ServerFlags.ADVERTISE_CLIENT_URLS),
        listenHttp,
        flags.get(ServerFlags.LISTEN_METRICS_URLS),
        flags.get(ServerFlags.LISTEN_PEER_URLS));
  }

  /// One URL cannot serve only gRPC and only HTTP (etcd-G10).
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
}
