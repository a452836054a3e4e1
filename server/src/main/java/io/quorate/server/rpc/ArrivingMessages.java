package io.quorate.server.rpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds out how much memory the requests of one gRPC connection take before their calls get them.
/// Used on the connection's loop.
final class ArrivingMessages extends Http2FrameListenerDecorator {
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
  static final ServerStreamTracer.Factory TRACERS =
      new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
          return new Tracer();
        }
      };

  private final Http2ConnectionHandler handler;
  private final ClientConnection connection;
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
      Http2ConnectionHandler handler, ClientConnection connection, int maxMessageBytes) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.maxMessageBytes = maxMessageBytes;
    this.connection = connection;
  }

  static ArrivingMessages watch(
      Http2ConnectionHandler handler, ClientConnection connection, int maxMessageBytes) {
    var messages = new ArrivingMessages(handler, connection, maxMessageBytes);
    handler.decoder().frameListener(messages);
    return messages;
  }

  /// Tells the tracer of the call that is starting to count the memory of the call's arriving
  /// messages in the given [ArrivingRequest].
  static void countIn(ArrivingRequest request, @Nullable ArrivingMessages ofConnection) {
    var tracer = TRACER.get();

    if (tracer != null) {
      tracer.request = request;
      tracer.frames = ofConnection;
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
      connection.count(sum[0] - buffered);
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

  private static final class Tracer extends ServerStreamTracer {
    @Nullable ArrivingRequest request;
    @Nullable ArrivingMessages frames;
    long announced;
    long arrived;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(TRACER, this);
    }

    /// Notes that a message begins to arrive. The first message of a call reserves memory for its
    /// whole length. So it is refused at its start or not at all, and never when it has nearly
    /// arrived.
    @Override
    public void inboundMessage(int number) {
      announced =
          number == 0 && frames != null
              ? Math.clamp(frames.announced, 0, frames.maxMessageBytes)
              : 0;
    }

    /// Counts the memory of a piece of a message that has arrived. gRPC copies no piece of a
    /// message, so each piece keeps the buffer into which it was read.
    @Override
    public void inboundWireSize(long more) {
      arrived += Math.max(more, InputTurns.MAX_BYTES);
      hold(Math.max(arrived, BUFFER_FACTOR * (announced + InputTurns.MAX_BYTES)));
    }

    @Override
    public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
      arrived = 0;
      hold(0);
    }

    @Override
    public void streamClosed(Status status) {
      hold(0);
    }

    private void hold(long bytes) {
      if (request != null) {
        request.hold(bytes);
      }
    }
  }
}
