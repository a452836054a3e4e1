package io.quorate.move.ports;

/// Reaches the servers of one side, with the TLS settings for that side.
public interface Network {
  /// Creates a link to a server. The link connects at its first call, and again after a failure.
  ///
  /// @param certifiedHost the host that the server's certificate must name
  /// @param withCertificate whether the link shows the client certificate, if there is one
  Link connect(Url url, String certifiedHost, boolean withCertificate);

  /// Whether a name or an IP address stands for the given IP address.
  boolean resolvesTo(String host, String address);
}
