package io.quorate.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.quorate.api.tls.Certificates;
import io.quorate.api.tls.Refusal;
import io.quorate.api.tls.Verifier;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Instant;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The pipeline handler that comes after the [SslHandler] of a connection. It lets data pass once
/// the other end's certificate is accepted, and logs one line if the other end is refused.
///
/// A resumed session skips the [Verifier], and the files may change during a handshake. So the
/// certificate is verified again at the end of the handshake.
final class Secured extends ChannelInboundHandlerAdapter {
  private enum State {
    HANDSHAKE,
    OPEN,
    CLOSED,
  }

  private final TlsSide side;
  private final Channel channel;
  private final SslHandler tls;

  /// The words with which log lines about this connection begin. They identify the connection.
  private final String subject;

  private boolean wasConnected;
  private State state = State.HANDSHAKE;

  /// The result of verifying the other end's certificate. It is null before the verification, and
  /// stays null if the other end needs no certificate.
  private volatile Verifier.@Nullable Acceptance acceptance;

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
    state = State.OPEN;
    forbidRenegotiation();
    side.register(this);
    verify();
  }

  /// Prevents TLS renegotiation on this connection. BoringSSL refuses a second handshake by itself,
  /// but the JDK's setting for that applies to the whole process. This method therefore disables
  /// all protocol versions of the connection's engine, which then cannot begin a handshake.
  private void forbidRenegotiation() {
    if (!(tls.engine() instanceof ReferenceCountedOpenSslEngine)) {
      tls.engine().setEnabledProtocols(new String[0]);
    }
  }

  private void verify() {
    var chain = Certificates.chainOf(tls.engine().getSession());
    var check = side.current().check();
    if (check != null && !chain.isEmpty()) {
      try {
        acceptance = check.verify(chain, tls.engine());
      } catch (Refusal e) {
        refuse(String.valueOf(e.getMessage()));
      }
    } else if (side.verifiesOthers()) {
      refuse(HandshakeFailure.NO_CERTIFICATE);
    }
  }

  /// Closes the connection if its certificate is revoked now. May be called on any thread.
  void closeIfRevoked(Verifier check) {
    // The revocation check runs on the connection's event loop, so that any verification with the
    // earlier TLS files has ended before the check begins.
    whileOpen(() -> {
      var accepted = acceptance;
      if (accepted != null) {
        check.revocation(accepted.certificates()).ifPresent(this::refuse);
      }
    });
  }

  /// Closes the connection if its certification path has expired, unless a renewed CA provides
  /// another path. May be called on any thread.
  void closeIfExpired(Instant now) {
    var accepted = acceptance;
    if (accepted != null && now.isAfter(accepted.end())) {
      whileOpen(this::verify);
    }
  }

  private void whileOpen(Runnable step) {
    channel
        .eventLoop()
        .execute(() -> {
          if (state == State.OPEN && channel.isActive()) {
            step.run();
          }
        });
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

  /// Closes the connection after a failure, and logs the cause. An accepted connection that simply
  /// ends is not logged, because probes connect and leave.
  private void onFailure(Throwable cause) {
    var root = HandshakeFailure.root(cause);
    boolean hasLeft =
        root instanceof ClosedChannelException
            || (cause instanceof IOException && !(cause instanceof SSLException));
    if (!wasConnected) {
      close();
    } else if (state == State.OPEN && HandshakeFailure.isRenegotiation(cause)) {
      refuse("it asked for a second handshake, which is not supported: turn off renegotiation");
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

  /// Closes the connection in a later task, so that the TLS handler can first send its alert. The
  /// close skips the later handlers of the pipeline, because gRPC's handler would wait for the
  /// running calls.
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
