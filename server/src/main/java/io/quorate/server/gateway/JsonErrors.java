package io.quorate.server.gateway;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.server.http.Exchange;
import java.util.Objects;

/// Converts gRPC's statuses to HTTP responses (etcd-J5).
final class JsonErrors {
  private static final HttpResponseStatus CLIENT_CLOSED =
      new HttpResponseStatus(499, "Client Closed Request");

  private JsonErrors() {}

  static Status tooLarge(int limit) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "quorate: the request is larger than %s bytes: see --max-request-bytes".formatted(limit));
  }

  /// Sends an error as the whole response.
  static ChannelFuture respond(Exchange exchange, Status status) {
    var body = exchange.channel().alloc().buffer();
    print(status, body);
    return exchange.respond(prepare(exchange, status), body);
  }

  /// Sets the headers of a response that begins with an error.
  static HttpResponseStatus prepare(Exchange exchange, Status status) {
    exchange.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
      exchange.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    }
    return switch (status.getCode()) {
      case OK -> HttpResponseStatus.OK;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case CANCELLED -> CLIENT_CLOSED;
      case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
    };
  }

  static void print(Status status, ByteBuf out) {
    JsonPrinter.ascii("{\"code\":" + status.getCode().value() + ",\"message\":", out);
    JsonPrinter.string(Objects.requireNonNullElse(status.getDescription(), ""), out);
    out.writeByte('}');
  }
}
