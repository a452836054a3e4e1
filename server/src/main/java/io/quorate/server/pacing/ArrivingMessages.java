package io.quorate.server.pacing;

import static java.util.Objects.requireNonNull;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Finds out how much memory the requests of one gRPC connection take before their calls get them,
/// and holds their bytes back until they have room. Used on the connection's loop.
///
/// A call begins with a small window, which suffices to learn the length of its request. The window
/// is widened when the request has room, so a larger request costs one more round trip. The
/// connection's own window always stays open, so no call waits behind another.
public final class ArrivingMessages extends Http2FrameListenerDecorator {
  /// Takes the sizes of a call's arriving requests.
  public interface Request {
    /// Sets the memory of the arriving request. The last call must set both numbers to 0.
    ///
    /// @param bytes what the request holds now
    /// @param expectedBytes what it will hold in the end; 0 if that is unknown
    void hold(long bytes, long expectedBytes);
  }

  /// The window with which each call begins. It bounds the memory of a request that waits.
  public static final int FIRST_WINDOW_BYTES = 16 << 10;

  /// The window of the connection, and of a call that has room. gRPC's automatic tuning would make
  /// large uploads four times as fast at a round trip of 100 ms. But it adds pings to the traffic,
  /// and lets each connection have more data under way.
  private static final int WINDOW_BYTES = 1 << 20;

  /// The length of a gRPC message's prefix: one byte for its compression, and four for its length.
  private static final int PREFIX_BYTES = 5;

  /// The bytes of memory that are counted for each byte of input. An HTTP/2 frame retains the whole
  /// buffer into which it was read, and usually fills only half of it.
  private static final long BUFFER_FACTOR = 2;

  /// The input that is buffered in all streams of a connection is added up again after this many
  /// bytes have arrived, plus 64 bytes for each stream.
  private static final int SURVEY_BYTES = 256 << 10;

  private static final Context.Key<Tracer> TRACER = Context.key("quorate-arriving");

  /// Gives each call a [Tracer].
  public static final ServerStreamTracer.Factory TRACERS =
      new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
          return new Tracer();
        }
      };

  private final Http2ConnectionHandler handler;
  private final Channel channel;
  private final LongConsumer onBuffered;
  private final int maxMessageBytes;

  /// The message length that the current HTTP/2 frame announces, if a message begins with this
  /// frame.
  private int announced;

  private long sinceSurvey;
  private boolean isSurveyPlanned;

  /// The memory of the buffered input of those streams whose calls are not asking for their next
  /// request, as of the last time that it was added up.
  private long buffered;

  private ArrivingMessages(
      Http2ConnectionHandler handler,
      Channel channel,
      LongConsumer onBuffered,
      int maxMessageBytes) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.channel = channel;
    this.maxMessageBytes = maxMessageBytes;
    this.onBuffered = onBuffered;
  }

  /// @param onBuffered takes each change of the memory of the input that no call has asked for
  public static ArrivingMessages watch(
      Http2ConnectionHandler handler,
      Channel channel,
      LongConsumer onBuffered,
      int maxMessageBytes) {
    var messages = new ArrivingMessages(handler, channel, onBuffered, maxMessageBytes);
    handler.decoder().frameListener(messages);
    return messages;
  }

  /// Reports the messages of the call that is starting.
  ///
  /// @param takesManyRequests whether the client streams its requests. Such a call gets the wide
  ///   window after its first request
  /// @return the flow control of the call
  public Flow follow(Request request, boolean takesManyRequests) {
    var tracer = requireNonNull(TRACER.get());
    var connection = handler.connection();
    tracer.request = request;
    tracer.frames = this;
    tracer.stream = connection.stream(connection.remote().lastStreamCreated());
    tracer.takesManyRequests = takesManyRequests;
    return tracer;
  }

  /// gRPC gives the connection the same window as a new call, so it is widened here.
  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
      throws Http2Exception {
    super.onSettingsRead(context, settings);
    setWindow(handler.connection().connectionStream(), WINDOW_BYTES);
  }

  /// Sets the size to which Netty refills a window. With 0, the client can only use up what it has.
  private void setWindow(@Nullable Http2Stream stream, int bytes) {
    if (stream != null && (stream.id() == 0 || stream.state().remoteSideOpen())) {
      var windows = handler.connection().local().flowController();
      try {
        windows.incrementWindowSize(stream, bytes - windows.initialWindowSize(stream));
      } catch (Http2Exception e) {
        channel.pipeline().fireExceptionCaught(e);
      }
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    announced = data.readableBytes() < PREFIX_BYTES ? 0 : data.getInt(data.readerIndex() + 1);
    sinceSurvey += data.readableBytes();
    int processed = super.onDataRead(context, stream, data, padding, isLast);

    if (sinceSurvey > SURVEY_BYTES + 64L * handler.connection().numActiveStreams()) {
      survey(context);
    }
    return processed;
  }

  /// Counts the input that is buffered in all streams. Flow control lets a client fill the window
  /// of each stream, even if its call takes no request.
  private void survey(ChannelHandlerContext context) throws Http2Exception {
    sinceSurvey = 0;
    var windows = handler.connection().local().flowController();
    var sum = new long[1];
    handler
        .connection()
        .forEachActiveStream(each -> {
          // The buffered input of a call that has ended is not counted, because that input is
          // discarded.
          sum[0] +=
              each.state().localSideOpen() ? BUFFER_FACTOR * windows.unconsumedBytes(each) : 0;
          return true;
        });

    if (sum[0] != buffered) {
      onBuffered.accept(sum[0] - buffered);
      buffered = sum[0];
    }
    if (buffered > 0 && !isSurveyPlanned) {
      isSurveyPlanned = true;
      context
          .executor()
          .schedule(
              () -> {
                isSurveyPlanned = false;
                survey(context);
                return null;
              },
              1,
              TimeUnit.SECONDS);
    }
  }

  private static final class Tracer extends ServerStreamTracer implements Flow {
    @Nullable Request request;
    @Nullable Http2Stream stream;
    @Nullable ArrivingMessages frames;
    boolean takesManyRequests;
    long announced;
    long arrived;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(TRACER, this);
    }

    /// Notes that a message begins to arrive. The first message of a call needs room for its whole
    /// length. So it waits at its start or not at all, and never when it has nearly arrived.
    @Override
    public void inboundMessage(int number) {
      announced =
          number == 0 && frames != null
              ? Math.clamp(frames.announced, 0, frames.maxMessageBytes)
              : 0;
      if (frames != null && announced > FIRST_WINDOW_BYTES) {
        frames.setWindow(stream, 0);
        hold(0, expectedBytes());
      }
    }

    @Override
    public void setHeldBack(boolean isHeldBack) {
      if (frames != null && stream != null && stream.state().remoteSideOpen()) {
        frames.setWindow(stream, isHeldBack ? 0 : WINDOW_BYTES);
        frames.channel.flush();
      }
    }

    /// An eighth is added for the frames that the connection's window cuts in two.
    private long expectedBytes() {
      return BUFFER_FACTOR * (announced + announced / 8 + ReadLimit.MAX_BYTES);
    }

    /// Counts the memory of a piece of a message that has arrived. gRPC copies no piece of a
    /// message, so each piece keeps the buffer into which it was read.
    @Override
    public void inboundWireSize(long more) {
      arrived += Math.max(more, ReadLimit.MAX_BYTES);
      hold(arrived, expectedBytes());
    }

    @Override
    public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
      arrived = 0;
      hold(0, 0);
      if (number == 0 && takesManyRequests && frames != null) {
        frames.setWindow(stream, WINDOW_BYTES);
      }
    }

    @Override
    public void streamClosed(Status status) {
      hold(0, 0);
    }

    private void hold(long bytes, long expectedBytes) {
      if (request != null) {
        request.hold(bytes, expectedBytes);
      }
    }
  }
}
