package io.quorate.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.quorate.api.tls.Certificates;
import io.quorate.base.Bytes;
import io.quorate.node.peers.PeerClaim;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.net.LinkGuard;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/// Secures the links between nodes, and checks that the node id in a peer's hello message belongs
/// to the sender's certificate.
///
/// A signature of the CA is not enough, because kubeadm signs client certificates with the same CA.
/// The certificate must be valid for a peer URL that this node has on record for the id. An unknown
/// node, or one that asks to join, needs a certificate that is valid for all URLs that it names.
///
/// `--peer-cert-allowed-cn` and `--peer-cert-allowed-hostname` are checked at both ends of a link.
/// Only subject alternative names count, and loopback names only for connections from the same
/// host. So a client certificate without such names cannot pose as a node, even if the peers' CA
/// has signed it, as with kubeadm.
public final class PeerGuard implements LinkGuard {
  private final TlsSide tls;
  private final ServerConfig config;
  private final LongFunction<List<String>> urlsOf;

  /// Creates the guard for the peer links of a node.
  ///
  /// @param urlsOf returns the peer URLs of a node id according to the directory and the flags,
  ///   never according to that node's own claim; empty for an unknown node
  public PeerGuard(TlsSide tls, ServerConfig config, LongFunction<List<String>> urlsOf) {
    this.tls = tls;
    this.config = config;
    this.urlsOf = urlsOf;
  }

  @Override
  public void onListen(Channel listener) {
    tls.guard(listener, config.urls().listenPeer());
  }

  @Override
  public void onDial(Channel link, Endpoint to) {
    if (to.isTls()) {
      tls.dial(link, to);
    }
  }

  @Override
  public boolean acceptsOnlyTls() {
    return config.urls().hasOnlyTlsForPeers();
  }

  @Override
  public Optional<Bytes> refusal(Channel link, Bytes hello) {
    var handler = link.pipeline().get(SslHandler.class);
    if (handler == null || !tls.verifiesOthers() || config.tls().peer().skipsHostCheck()) {
      return Optional.empty();
    }
    var certificate = Certificates.chainOf(handler.engine().getSession()).getFirst();
    var from = (InetSocketAddress) link.remoteAddress();
    // A hello message that claims no identity passes this guard, because the node itself refuses
    // such a message.
    return PeerClaim.of(hello)
        .flatMap(claim ->
            objection(
                    claim,
                    claim.isJoin() ? List.of() : urlsOf.apply(claim.node()),
                    certificate,
                    from.getAddress().isLoopbackAddress())
                .map(why -> {
                  tls.warn("refused a peer at %s: %s".formatted(from.getHostString(), why));
                  return claim.refusal(why);
                }));
  }

  /// Returns why a certificate does not prove the identity that a peer claims, or nothing if it
  /// does.
  ///
  /// @param listed the URLs that this node has for the sender's id
  /// @param isLocal whether the connection comes from loopback
  static Optional<String> objection(
      PeerClaim claim, List<String> listed, X509Certificate certificate, boolean isLocal) {
    var urls = listed.isEmpty() ? claim.peerUrls() : listed;
    var lacking = urls.stream().filter(url -> !covers(certificate, url, isLocal)).toList();
    boolean isProven = lacking.size() < urls.size() && (lacking.isEmpty() || !listed.isEmpty());
    return isProven
        ? Optional.empty()
        : Optional.of(
            "%s is valid for %s, but %s has the peer URLs [%s]: give each node a certificate for its own host%s"
                .formatted(
                    Certificates.describe(certificate),
                    Certificates.hosts(certificate),
                    claim.isJoin() ? "the joining node" : "node " + Long.toHexString(claim.node()),
                    Certificates.printable(String.join(", ", lacking)),
                    isLocal ? "" : "; loopback counts only on the same machine"));
  }

  /// Whether a certificate is valid for the host of a URL. A loopback URL counts only on a local
  /// connection, because the certificates of all nodes have the loopback names.
  private static boolean covers(X509Certificate certificate, String url, boolean isLocal) {
    try {
      var endpoint = Endpoint.parse("initial-advertise-peer-urls", url);
      return (isLocal || !endpoint.isLoopback())
          && Certificates.isValidFor(certificate, endpoint.host());
    } catch (UsageException e) {
      return false;
    }
  }
}
