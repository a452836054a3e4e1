package io.quorate.server.rpc;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.util.List;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/// Keeps the failures that clients cause out of the log of gRPC's server transport.
///
/// gRPC logs a stack trace for each call that ends with an unsent response or a stream error, and
/// for each malformed request. These are ordinary events for a node, and one closed connection can
/// cause thousands. An embedded node would write them to the log of its application.
final class TransportLog {
  /// The field keeps the loggers, and so their filters, from being garbage-collected. The package's
  /// name is computed, because the embedded jar relocates gRPC.
  private static final List<Logger> LOGGERS =
      Stream.of("NettyServerHandler", "NettyServerStream", "NettyServerTransport.connections")
          .map(name -> Logger.getLogger(NettyServerBuilder.class.getPackageName() + "." + name))
          .toList();

  private TransportLog() {}

  static void omitFailuresOfClients() {
    LOGGERS.forEach(each -> each.setFilter(entry -> !isCausedByClient(entry)));
  }

  private static boolean isCausedByClient(LogRecord entry) {
    var failure = entry.getThrown();
    return failure instanceof Http2Exception
        || failure instanceof StatusRuntimeException
        || failure instanceof DecoderException
        || failure instanceof IOException;
  }
}
