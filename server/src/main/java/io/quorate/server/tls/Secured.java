package io.quorate.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/// Follows the [SslHandler] of a connection. It lets data pass once the other end is accepted, and
/// logs one line if it is not.
///
/// A resumed session skips the [CertificateCheck], and the files may change during a handshake. So
/// expiry and revocation are checked again at its end.
final class Secured extends ChannelInboundHandlerAdapter {
  private enum State {
    HANDSHAKE,
    OPEN,
    CLOSED,
  }

  private final TlsSide side;
  private final Channel channel;
  private final SslHandler tls;

  /// The start of a log line, which names the connection.
  private final String subject;

  private boolean wasConnected;
  private State state = State.HANDSHAKE;
  private List<X509Certificate> chain = List.of();

  Secured(TlsSide side, Channel channel, SslHandler tls, String subject) {
    this.side = side;
    this.channel = channel;
    this.tls = tls;
    this.subject = subject;
    this.wasConnected = channel.isActive();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    wasConnected = true;
    context.fireChannelActive();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof SslHandshakeCompletionEvent completion)) {
      context.fireUserEventTriggered(event);
    } else if (completion.isSuccess()) {
      admit();
    } else {
      onFailure(completion.cause());
    }
  }

  private void admit() {
    if (state != State.HANDSHAKE) {
      return;
    }
    chain = Certificates.chainOf(tls.engine().getSession());
    side.register(this);
    var check = side.current().check();
    Optional<String> objection = Optional.empty();
    if (check != null && !chain.isEmpty()) {
      objection = check.lapse(chain);
    } else if (side.verifiesOthers()) {
      objection = Optional.of(HandshakeFailure.NO_CERTIFICATE);
    }
    objection.ifPresentOrElse(this::refuse, () -> state = State.OPEN);
  }

  /// Closes the connection if its certificate is revoked now. May be called on any thread.
  void closeIfRevoked(CertificateCheck check) {
    check.revocation(chain).ifPresent(why -> channel.eventLoop().execute(() -> refuse(why)));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object data) {
    if (tls.handshakeFuture().isSuccess()) {
      admit();
    }
    if (state == State.OPEN) {
      context.fireChannelRead(data);
    } else {
      ReferenceCountUtil.release(data);
      close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    var cause = failure instanceof DecoderException ? failure.getCause() : failure;
    if (state == State.OPEN && !(cause instanceof SSLException)) {
      context.fireExceptionCaught(failure);
    } else {
      onFailure(cause == null ? failure : cause);
    }
  }

  /// Probes connect and leave, so a listener does not report a connection that just ends.
  private void onFailure(Throwable cause) {
    var root = HandshakeFailure.root(cause);
    boolean hasLeft =
        root instanceof ClosedChannelException
            || (cause instanceof IOException && !(cause instanceof SSLException));
    if (!wasConnected) {
      close();
    } else if (!hasLeft) {
      refuse(HandshakeFailure.explain(cause, side.current()));
    } else if (tls.engine().getUseClientMode()) {
      refuse("the connection ended during the handshake: check that the node listens with https");
    } else {
      close();
    }
  }

  private void refuse(String why) {
    if (state != State.CLOSED) {
      side.warn(subject + ": " + why);
    }
    close();
  }

  /// Closes in a later task, so that the TLS handler can send its alert. Skips the handlers behind,
  /// because gRPC's would wait for the running calls.
  private void close() {
    state = State.CLOSED;
    var context = channel.pipeline().context(this);
    if (context != null) {
      channel.eventLoop().execute(context::close);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    side.forget(this);
    context.fireChannelInactive();
  }
}
