package io.quorate.server.rpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalGracefulServerCloseCommand;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.EventExecutor;
import io.quorate.server.pacing.ArrivingMessages;
import io.quorate.server.pacing.CancelLimit;
import io.quorate.server.pacing.WriteLimit;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Distinguishes gRPC from HTTP/1 by the first bytes of a connection, installs the right handlers,
/// and removes itself.
///
/// HTTP/2 always begins with `PRI * HTTP/2.0` (RFC 9113, section 3.4), which is not an HTTP/1
/// method.
///
/// While etcd's clients are turned away, their connections are closed before the node has sent its
/// settings. So they never count as ready, and get no calls.
final class FirstBytes implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final byte[] PREFACE = {'P', 'R', 'I'};

  /// The time within which a new connection must begin HTTP/1 or send HTTP/2's settings; otherwise
  /// it is closed. This limit replaces gRPC's own timeout, which would also end the HTTP/1
  /// connections.
  private static final int SECONDS_TO_SPEAK = 10;

  private static final Attributes.Key<Runnable> ON_READY = Attributes.Key.create("on-ready");
  private static final Attributes.Key<Boolean> IS_MARKED = Attributes.Key.create("is-marked");

  /// The keys of a connection's account and of its arriving messages. The first is missing if no
  /// listener has counted the connection.
  static final Attributes.Key<ClientConnection> CONNECTION = Attributes.Key.create("connection");

  static final Attributes.Key<ArrivingMessages> MESSAGES = Attributes.Key.create("messages");

  private final InternalProtocolNegotiator.ProtocolNegotiator grpc =
      InternalProtocolNegotiators.serverPlaintext();
  private final Supplier<List<ChannelHandler>> http;
  private final BooleanSupplier turnsAway;
  private final int maxMessageBytes;

  /// The open gRPC connections.
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

  /// Creates the protocol detection for a client port.
  ///
  /// @param http the channel handlers for HTTP/1, in pipeline order; empty if HTTP/1 connections
  ///   are closed
  /// @param turnsAway whether only Quorate's client may use gRPC at present
  FirstBytes(Supplier<List<ChannelHandler>> http, BooleanSupplier turnsAway, int maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
    this.http = http;
    this.turnsAway = turnsAway;
  }

  /// Sends GOAWAY on the gRPC connections of a loop, which must be the caller. Their running calls
  /// continue.
  void dismissAll(EventExecutor loop) {
    for (var channel : List.copyOf(connections)) {
      if (channel.eventLoop().equals(loop)) {
        channel.writeAndFlush(InternalGracefulServerCloseCommand.create("out_of_service"));
      }
    }
  }

  /// Ends the timeout of a connection that gRPC reports as ready.
  static void onReady(Attributes connection) {
    Objects.requireNonNull(connection.get(ON_READY)).run();
  }

  /// Whether the HTTP/2 settings of a gRPC connection identify Quorate's own client.
  static boolean isMarked(Attributes connection) {
    return Objects.requireNonNull(connection.get(IS_MARKED));
  }

  @Override
  public AsciiString scheme() {
    return grpc.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
    return new Listening(grpcHandler);
  }

  @Override
  public void close() {
    grpc.close();
  }

  private final class Listening extends ByteToMessageDecoder {
    private final GrpcHttp2ConnectionHandler grpcHandler;
    private ProtocolNegotiationEvent event = InternalProtocolNegotiationEvent.getDefault();
    private Runnable onSpoken = () -> {};

    Listening(GrpcHttp2ConnectionHandler grpcHandler) {
      this.grpcHandler = grpcHandler;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      Runnable giveUp = context::close;
      var timer = context.executor().schedule(giveUp, SECONDS_TO_SPEAK, TimeUnit.SECONDS);
      onSpoken = () -> timer.cancel(false);
      context.channel().closeFuture().addListener(_ -> timer.cancel(false));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object happened)
        throws Exception {
      if (happened instanceof ProtocolNegotiationEvent negotiation) {
        event = negotiation;
      } else {
        super.userEventTriggered(context, happened);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() < PREFACE.length) {
        return;
      }
      if (isPreface(in)) {
        if (!ClientSettings.haveArrived(in)) {
          return;
        }
        boolean isMarked = ClientSettings.areMarked(in);
        if (!isMarked && turnsAway.getAsBoolean()) {
          in.skipBytes(in.readableBytes());
          context.close();
          return;
        }
        var channel = context.channel();
        connections.add(channel);
        var connection = ClientConnection.of(channel);
        LongConsumer onSent = connection == null ? _ -> {} : connection::onSent;
        context.pipeline().addFirst(new WriteLimit(onSent), new CancelLimit(grpcHandler));
        channel.closeFuture().addListener(_ -> connections.remove(channel));
        context.pipeline().addAfter(context.name(), null, grpc.newHandler(grpcHandler));
        context.fireUserEventTriggered(withFacts(context, isMarked));
      } else {
        speakHttp(context);
      }
      context.pipeline().remove(this);
    }

    private ProtocolNegotiationEvent withFacts(ChannelHandlerContext context, boolean isMarked) {
      var facts =
          InternalProtocolNegotiationEvent.getAttributes(event).toBuilder().set(ON_READY, onSpoken);
      facts.set(IS_MARKED, isMarked);
      var connection = ClientConnection.of(context.channel());
      if (connection != null) {
        connection.allowPauses();
        facts.set(CONNECTION, connection);
      }
      LongConsumer onBuffered = connection == null ? _ -> {} : connection::count;
      facts.set(
          MESSAGES,
          ArrivingMessages.watch(grpcHandler, context.channel(), onBuffered, maxMessageBytes));
      var group = UrlGroup.of(context.channel());
      if (group != null) {
        facts.set(UrlGroup.OF_TRANSPORT, group);
      }
      var tls = context.pipeline().get(SslHandler.class);
      if (tls != null) {
        facts.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
      }
      return InternalProtocolNegotiationEvent.withAttributes(event, facts.build());
    }

    private void speakHttp(ChannelHandlerContext context) {
      onSpoken.run();
      var handlers = http.get();
      if (handlers.isEmpty()) {
        context.close();
      }
      for (var handler : handlers.reversed()) {
        context.pipeline().addAfter(context.name(), null, handler);
      }
    }

    private static boolean isPreface(ByteBuf in) {
      for (int i = 0; i < PREFACE.length; i++) {
        if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
          return false;
        }
      }
      return true;
    }
  }
}
