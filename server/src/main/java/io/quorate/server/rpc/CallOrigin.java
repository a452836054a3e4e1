package io.quorate.server.rpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.quorate.api.tls.Certificates;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// What a connection shows about its client. It is computed once, not for each call.
///
/// @param address the IP address; empty if it is unknown
/// @param commonName the CN of the verified certificate, which may be empty; null if no certificate
///   may name a user
/// @param tenantUser the CN of a certificate that may name only a tenant's user; null if there is
///   none
/// @param isDirect whether the HTTP/2 connection comes from Quorate's client itself, and not from a
///   proxy
/// @param group the group that the listen URL names; null if it names none
/// @param isVouchedFor whether the client has a verified certificate, or connects from the node's
///   own address
/// @param connection null for a caller in the node's process
public record CallOrigin(
    String address,
    @Nullable String commonName,
    @Nullable String tenantUser,
    boolean isDirect,
    @Nullable String group,
    boolean isVouchedFor,
    @Nullable ClientConnection connection) {
  private static final Attributes.Key<CallOrigin> KEY = Attributes.Key.create("quorate-caller");
  private static final CallOrigin UNKNOWN =
      new CallOrigin("", null, null, false, null, false, null);

  /// The attributes of a call over HTTP. Its certificate names no user of the cluster, because it
  /// may be that of a proxy (etcd-A18).
  ///
  /// @param namesTenantUser whether its certificate may name a tenant's user
  public static Attributes on(Channel connection, boolean namesTenantUser) {
    // The TLS handler may be on the parent channel, because each stream of HTTP/2 is a channel of
    // its own.
    var tls = connection.pipeline().get(SslHandler.class);
    if (tls == null && connection.parent() != null) {
      tls = connection.parent().pipeline().get(SslHandler.class);
    }
    var remote = connection.remoteAddress();
    boolean isVouchedFor =
        vouchesFor(
            remote, connection.localAddress(), tls == null ? null : tls.engine().getSession());
    var caller =
        new CallOrigin(
            addressOf(remote),
            null,
            namesTenantUser && tls != null ? commonNameOf(tls.engine().getSession()) : null,
            false,
            UrlGroup.of(connection),
            isVouchedFor,
            ClientConnection.of(connection));
    return Attributes.newBuilder().set(KEY, caller).build();
  }

  /// The attributes of a call on a connection that is not gRPC's.
  ///
  /// @param verified the TLS session if its certificate names the user; otherwise null
  /// @param otherwise the user of a client without such a session; null for none
  public static Attributes at(
      Channel connection, @Nullable SSLSession verified, @Nullable String otherwise) {
    var user = verified == null ? otherwise : commonNameOf(verified);
    return Attributes.newBuilder()
        .set(
            KEY,
            new CallOrigin(
                addressOf(connection.remoteAddress()),
                user,
                null,
                false,
                null,
                false,
                ClientConnection.of(connection)))
        .build();
  }

  static CallOrigin of(Attributes attributes) {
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
            new CallOrigin(
                addressOf(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                certificatesNameUsers && session != null ? commonNameOf(session) : null,
                null,
                FirstBytes.isMarked(attributes),
                attributes.get(UrlGroup.OF_TRANSPORT),
                vouchesFor(
                    attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                    attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                    session),
                attributes.get(FirstBytes.CONNECTION));
        return attributes.toBuilder().set(KEY, caller).build();
      }
    };
  }

  private static boolean vouchesFor(
      @Nullable SocketAddress remote, @Nullable SocketAddress local, @Nullable SSLSession session) {
    return addressOf(remote).equals(addressOf(local))
        || (session != null && !Certificates.chainOf(session).isEmpty());
  }

  static String addressOf(@Nullable SocketAddress remote) {
    return remote instanceof InetSocketAddress socket && !socket.isUnresolved()
        ? socket.getAddress().getHostAddress()
        : "";
  }

  private static String commonNameOf(SSLSession session) {
    return Objects.requireNonNullElse(Certificates.commonName(session), "");
  }
}
