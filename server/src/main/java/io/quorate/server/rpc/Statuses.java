package io.quorate.server.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.quorate.api.connection.Headers;
import io.quorate.services.rpc.Responder;
import io.quorate.services.rpc.RpcError;

/// Creates the gRPC statuses with which calls fail.
public final class Statuses {
  static final Status NO_REQUEST =
      Status.INTERNAL.withDescription("quorate: the call has no request message");
  static final Status SECOND_REQUEST =
      Status.INTERNAL.withDescription("quorate: a unary call takes only one request message");

  /// The limit for the text of a status. Clients accept 8 KiB of metadata, and percent-encoding can
  /// triple a text.
  private static final int MAX_TEXT_BYTES = 2_000;

  /// The number of characters that are kept at each end when a status text is shortened.
  private static final int KEPT = 300;

  private Statuses() {}

  public static Status of(RpcError why) {
    return of(why.code().number(), why.text());
  }

  /// Converts an error to a gRPC status, and adds the name of the error to the metadata of its
  /// call.
  static Status of(RpcError why, Responder call) {
    if (why.reason() != null) {
      call.metadata(Headers.ERROR, why.reason().name());
    }
    return of(why);
  }

  /// Creates a status. Its text can repeat a client's input, so a long one is shortened. The middle
  /// is cut out, because the end says what to do.
  public static Status of(int code, String text) {
    boolean fits = text.length() <= 2 * KEPT || text.getBytes(UTF_8).length <= MAX_TEXT_BYTES;
    return Status.fromCodeValue(code)
        .withDescription(
            fits ? text : text.substring(0, KEPT) + "..." + text.substring(text.length() - KEPT));
  }
}
