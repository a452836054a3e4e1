package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.quorate.api.connection.Headers;
import io.quorate.base.accounts.Charge;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The header `grpc-timeout`: up to eight digits and a unit, such as `500m`.
///
/// grpc-java resets a stream whose timeout is malformed. As a tracer factory, this class sees the
/// headers first. It moves such a value aside, so that the call can end with a status.
public final class GrpcTimeout extends ServerStreamTracer.Factory {

  private static final Metadata.Key<String> TIMEOUT = MetadataKeys.named(Headers.TIMEOUT);
  private static final Metadata.Key<String> MALFORMED = MetadataKeys.named("quorate-bad-timeout");
  private static final ServerStreamTracer NO_TRACER = new ServerStreamTracer() {};
  private static final int MAX_DIGITS = 8;

  GrpcTimeout() {}

  /// Parses the value of a `grpc-timeout` header.
  ///
  /// @return the timeout in nanoseconds; negative if the text is malformed
  public static long parse(String text) {
    int digits = text.length() - 1;
    if (digits < 1 || digits > MAX_DIGITS) {
      return -1;
    }
    long amount = 0;
    for (int i = 0; i < digits; i++) {
      char digit = text.charAt(i);
      if (digit < '0' || digit > '9') {
        return -1;
      }
      amount = amount * 10 + (digit - '0');
    }
    return switch (text.charAt(digits)) {
      case 'n' -> amount;
      case 'u' -> TimeUnit.MICROSECONDS.toNanos(amount);
      case 'm' -> TimeUnit.MILLISECONDS.toNanos(amount);
      case 'S' -> TimeUnit.SECONDS.toNanos(amount);
      case 'M' -> TimeUnit.MINUTES.toNanos(amount);
      case 'H' -> TimeUnit.HOURS.toNanos(amount);
      default -> -1;
    };
  }

  /// The timeout of a call; [Charge#NEVER] if it has none.
  static long nanosOf(Metadata headers) {
    return nanosOf(headers.get(TIMEOUT));
  }

  /// The timeout for the text of the header. A missing or malformed text means no timeout.
  static long nanosOf(@Nullable String text) {
    long nanos = text == null ? -1 : parse(text);
    return nanos < 0 ? Charge.NEVER : nanos;
  }

  /// The malformed timeout that a call has sent, if any.
  static @Nullable String malformed(Metadata headers) {
    return headers.get(MALFORMED);
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    var timeout = headers.get(TIMEOUT);
    if (timeout != null && parse(timeout) < 0) {
      headers.discardAll(TIMEOUT);
      headers.put(MALFORMED, timeout);
    }
    return NO_TRACER;
  }
}
