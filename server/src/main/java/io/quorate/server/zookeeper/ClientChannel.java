package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.tls.Certificates;
import io.quorate.base.MalformedException;
import io.quorate.base.accounts.Charge;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.rpc.ArrivingRequest;
import io.quorate.server.rpc.BytesMarshaller;
import io.quorate.server.rpc.CallOrigin;
import io.quorate.server.rpc.ClientConnection;
import io.quorate.server.rpc.ImitatedCall;
import io.quorate.server.rpc.MetadataKeys;
import io.quorate.server.rpc.Response;
import io.quorate.server.tls.QuietLog;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One connection of a ZooKeeper client. From its first frame on, it takes the place of a gRPC
/// call. So it shares the client loops, the limits and the counters of other calls.
final class ClientChannel extends ChannelInboundHandlerAdapter implements Authentication.Client {
  /// The time that a new client has to send its first frame, including a TLS handshake.
  static final int FIRST_FRAME_SECONDS = 10;

  /// The time that a client gets to read the last replies before its connection is closed.
  private static final int CLOSE_SECONDS = 2;

  /// How long the last requests of a client may still take effect after the client has
  /// disconnected.
  private static final int LAST_REQUESTS_SECONDS = 10;

  private final Channel channel;
  private final ZooKeeperConfig.Url url;
  private final ZooKeeperPort.Parts parts;
  private final QuietLog log;
  private final FrameBuffer input;
  private final Authentication authentication;
  private final ArrivingRequest memory;

  /// The imitated gRPC call through which this connection reaches its handler; null until the first
  /// frame has arrived.
  private @Nullable Call call;

  private @Nullable Future<?> timer;
  private boolean isOver;

  /// Whether the socket is not read, because the arriving frame waits for room.
  private boolean isHeldBack;

  /// Whether the client has asked to end its session, and has closed the connection without waiting
  /// for the reply.
  private boolean hasLeft;

  ClientChannel(
      Channel channel,
      ZooKeeperConfig.Url url,
      ZooKeeperPort.Parts parts,
      @Nullable SaslSteps sasl,
      QuietLog log) {
    this.channel = channel;
    this.url = url;
    this.parts = parts;
    this.log = log;
    int ownLimit = parts.config().maxRequestBytes();
    this.input =
        ownLimit == 0
            ? new FrameBuffer(parts.maxRequestBytes(), "max-request-bytes")
            : new FrameBuffer(ownLimit, "zookeeper-max-request-bytes");
    this.authentication = new Authentication(this, parts, sasl);
    this.memory = new ArrivingRequest(ClientConnection.of(channel), why -> abort(why.text()));
    memory.controlBy(isHeld -> {
      isHeldBack = isHeld;
      deliver();
    });
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    closeIn(FIRST_FRAME_SECONDS);
  }

  private void closeIn(int seconds) {
    cancelTimer();
    // Closing through the first handler's context bypasses TLS, which would wait for the client.
    timer =
        channel
            .eventLoop()
            .schedule(() -> channel.pipeline().firstContext().close(), seconds, TimeUnit.SECONDS);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var data = (ByteBuf) message;
    try {
      if (!isOver) {
        input.add(data);
        input.word().ifPresentOrElse(this::answer, this::deliver);
      }
    } finally {
      data.release();
    }
  }

  private void answer(String word) {
    // A probe such as `nc -N` closes its output after the four-letter command, and still waits for
    // the answer.
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    end();
    Runnable reply =
        () -> {
          var text = Unpooled.copiedBuffer(parts.words().answer(word, url), UTF_8);
          channel.writeAndFlush(text).addListener(ChannelFutureListener.CLOSE);
        };
    var connection = requireNonNull(ClientConnection.of(channel));
    Consumer<Charge> inTurn =
        charge -> {
          charge.release();
          reply.run();
        };
    parts.node().execute(() -> connection.admit(0, inTurn, channel::close));
  }

  private void deliver() {
    try {
      if (!isOver && call == null && input.hasFrames()) {
        start();
      }
      passMessages();
      boolean hasPassedAll = !input.hasFrames() && authentication.isIdle();
      channel.config().setAutoRead(hasPassedAll && !isHeldBack);
      // A frame is in memory twice: here, and as a command.
      memory.hold(
          isOver ? 0 : input.capacity() + authentication.heldBytes(), 2L * input.announcedBytes());
      if (hasLeft && hasPassedAll && call != null) {
        call.halfClose();
      }
    } catch (MalformedException e) {
      abort(e.getMessage());
    }
  }

  /// Passes the client's messages to the call's handler for as long as the handler asks for them.
  /// The handler may ask for the next message while it handles the current one.
  private void passMessages() throws MalformedException {
    while (!isOver && call != null && call.wantsRequest()) {
      if (authentication.isIdle() && input.hasFrames()) {
        authentication.add(input.take());
      }
      var message = authentication.next();
      if (message == null) {
        return;
      }
      memory.hold(0, 0); // the message passes its room on to the call
      call.pass(BytesMarshaller.INSTANCE.stream(message));
    }
  }

  @Override
  public String address() {
    return channel.remoteAddress() instanceof InetSocketAddress from
        ? from.getHostString()
        : "an unknown address";
  }

  @Override
  public @Nullable String subject() {
    var tls = channel.pipeline().get(SslHandler.class);
    var chain =
        tls == null ? List.<X509Certificate>of() : Certificates.chainOf(tls.engine().getSession());
    return chain.isEmpty() ? null : chain.getFirst().getSubjectX500Principal().getName();
  }

  @Override
  public void resume(Runnable task) {
    try {
      channel
          .eventLoop()
          .execute(() -> {
            if (!isOver) {
              task.run();
              deliver();
            }
          });
    } catch (RejectedExecutionException e) {
      // The event loop rejects the task only when the node has stopped, so the task is dropped.
    }
  }

  @Override
  public void after(int seconds, Runnable task) {
    var planned = channel.eventLoop().schedule(task, seconds, TimeUnit.SECONDS);
    channel.closeFuture().addListener(_ -> planned.cancel(false));
  }

  private void start() {
    var method = parts.method().orElse(null);
    if (method == null) {
      abort("this node is out of service");
      return;
    }
    cancelTimer();
    var headers = new Metadata();
    headers.put(MetadataKeys.named(Headers.GROUP), url.group());
    call = new Call(method.getMethodDescriptor());
    call.start(started -> method.getServerCallHandler().startCall(started, headers));
  }

  /// Closes the connection. The node logs the reason, because the protocol has no field for it.
  @Override
  public void abort(String why) {
    if (!isOver) {
      warn("closed", why);
      end();
      channel.close();
    }
  }

  /// Logs a warning about this connection. It leaves out the client's port, so that repeated
  /// attempts give the same line.
  @Override
  public void warn(String what, String why) {
    log.warn(
        "%s a connection from %s to %s: %s"
            .formatted(
                what, address(), url.endpoint(), why.replaceFirst("^(quorate|etcdserver): ", "")));
  }

  /// Returns advice that suits ZooKeeper's clients, in place of an error text that is meant for
  /// etcd's clients.
  private String adviceFor(@Nullable Failure reason, String text) {
    if (url.isShared() && (reason == Failure.PERMISSION_DENIED || reason == Failure.NOT_A_TREE)) {
      return "the user of the certificate \"%s\" needs a tenant whose group is a tree or was never written, with readwrite on all its keys"
          .formatted(String.valueOf(subject()).replaceAll("\\p{Cntrl}", "?"));
    }
    return switch (reason) {
      case USER_EMPTY ->
          "authentication is on, so the client needs a certificate, or the URL needs ?user=NAME";
      case PERMISSION_DENIED ->
          "permission denied: its user must exist, and have a role with readwrite on all keys of"
              + " the group";
      case null, default -> text;
    };
  }

  /// Stops taking input from the client, and schedules the close of the connection.
  private void end() {
    isOver = true;
    authentication.end();
    input.clear();
    memory.hold(0, 0);
    if (channel.isActive()) {
      closeIn(CLOSE_SECONDS);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable() && call != null) {
      // The call's handler is told in a later task that it may send more, because the channel's
      // writability may change while the handler itself is running.
      channel.eventLoop().execute(call::onResponsesRead);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (!isOver && call != null && input.endsSession()) {
      hasLeft = true;
      timer = channel.eventLoop().schedule(this::cancel, LAST_REQUESTS_SECONDS, TimeUnit.SECONDS);
      deliver();
    } else {
      cancel();
    }
  }

  private void cancel() {
    end();
    cancelTimer();
    if (call != null) {
      call.cancel();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      channel.close(); // the client has gone
    } else {
      abort(cause.toString());
    }
  }

  private final class Call extends ImitatedCall {

    Call(MethodDescriptor<InputStream, Response> method) {
      super(method);
    }

    @Override
    public Attributes getAttributes() {
      var tls = parts.certificatesNameUsers() ? channel.pipeline().get(SslHandler.class) : null;
      return CallOrigin.at(
          channel, tls == null ? null : tls.engine().getSession(), url.user().orElse(null));
    }

    @Override
    protected void onDemand() {
      if (!channel.config().isAutoRead()) {
        channel.eventLoop().execute(ClientChannel.this::deliver);
      }
    }

    @Override
    protected void send(Response response) {
      if (hasLeft) {
        return;
      }
      var frames = response.joined();
      channel.writeAndFlush(
          Unpooled.wrappedBuffer(frames.array(), frames.offset(), frames.length()),
          channel.voidPromise());
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
      channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(bytes / 2, bytes));
    }

    @Override
    protected boolean hasRoom() {
      return !isOver && channel.isWritable();
    }

    @Override
    protected void onClose(Status status, Metadata trailers) {
      if (isOver) {
        return;
      }
      var text = String.valueOf(status.getDescription());
      var name = trailers.get(MetadataKeys.named(Headers.ERROR));
      var reason = name == null ? null : Failure.of(name, text);
      if (!status.isOk()
          && status.getCode() != Status.Code.CANCELLED
          && reason != Failure.STOPPED) {
        warn("closed", adviceFor(reason, text));
      }
      end();
      if (hasLeft) {
        channel.eventLoop().execute(ClientChannel.this::cancel);
      } else {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      }
    }
  }
}
