package io.quorate.server.rpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// What a connection shows about its client. It is computed once, not for each call.
///
/// @param address the IP address; empty if it is unknown
/// @param commonName the CN of the verified certificate; null if none may name a user
public record Caller(String address, @Nullable String commonName) {
  private static final Attributes.Key<Caller> KEY = Attributes.Key.create("quorate-caller");
  private static final Caller UNKNOWN = new Caller("", null);

  /// The attributes of a call whose certificate must not name a user (etcd-A18).
  public static Attributes at(@Nullable SocketAddress remote) {
    return Attributes.newBuilder().set(KEY, new Caller(addressOf(remote), null)).build();
  }

  static Caller of(Attributes attributes) {
    var caller = attributes.get(KEY);
    return caller == null ? UNKNOWN : caller;
  }

  /// Adds the caller to the attributes of each gRPC connection.
  ///
  /// @param certificatesNameUsers whether `--client-cert-auth` is set
  static ServerTransportFilter filter(boolean certificatesNameUsers) {
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        var session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        var caller =
            new Caller(
                addressOf(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                certificatesNameUsers && session != null ? commonNameOf(session) : null);
        return attributes.toBuilder().set(KEY, caller).build();
      }
    };
  }

  private static String addressOf(@Nullable SocketAddress remote) {
    return remote instanceof InetSocketAddress socket && !socket.isUnresolved()
        ? socket.getAddress().getHostAddress()
        : "";
  }

  private static @Nullable String commonNameOf(SSLSession session) {
    try {
      var leaf = (X509Certificate) session.getPeerCertificates()[0];
      return commonNameOf(leaf.getSubjectX500Principal());
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /// The last CN of a subject, as in Go; empty if it has none.
  static String commonNameOf(X500Principal subject) {
    try {
      for (var part : new LdapName(subject.getName()).getRdns().reversed()) {
        var name = part.toAttributes().get("CN");
        if (name != null && name.get() instanceof String text) {
          return text;
        }
      }
      return "";
    } catch (NamingException e) {
      return "";
    }
  }
}
