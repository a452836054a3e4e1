package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.services.rpc.Responder;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the node needs of a call's headers and connection. It is read on the connection's loop.
///
/// @param metadata the parsed metadata, or an error status if a header is not valid
/// @param clientVersion null if the client has sent none
/// @param timeoutNanos the time that the client waits for the answer
/// @param arrivedAt a reading of [System#nanoTime]
record CallHead(
    CallOrigin caller,
    StatusOr<Rpc.Metadata> metadata,
    @Nullable String clientVersion,
    long timeoutNanos,
    long arrivedAt) {
  /// How much earlier than its timeout a client may cancel, regardless of the timeout's length. The
  /// Java client rounds its timeout up by as much as 200 ms.
  private static final long EARLY_NANOS = 250_000_000;

  private static final Metadata.Key<String> CLIENT_VERSION =
      MetadataKeys.named(Headers.CLIENT_VERSION);

  static CallHead of(ServerCall<?, ?> call, Metadata headers) {
    var caller = CallOrigin.of(call.getAttributes());
    var timeout = GrpcTimeout.malformed(headers);
    StatusOr<Rpc.Metadata> metadata =
        timeout == null
            ? parse(caller, headers.keys(), key -> valueOf(key, headers))
            : StatusOr.fromStatus(
                Status.INTERNAL.withDescription("quorate: malformed grpc-timeout: " + timeout));
    return new CallHead(
        caller,
        metadata,
        headers.get(CLIENT_VERSION),
        GrpcTimeout.nanosOf(headers),
        System.nanoTime());
  }

  /// Returns the `CallHead` of a call that is carried inside the multiplexed stream to which this
  /// object belongs. That call inherits none of the stream's metadata.
  CallHead ofInner(Map<String, String> headers) {
    return new CallHead(
        caller,
        parse(caller, headers.keySet(), headers::get),
        clientVersion,
        GrpcTimeout.nanosOf(headers.get(Headers.TIMEOUT)),
        System.nanoTime());
  }

  /// The status code under which the call counts if its client cancels it now.
  ///
  /// A client whose deadline passes cancels its call like any other, and a little before the
  /// timeout has passed here, because its time began earlier. So only the time tells the two apart.
  Status.Code codeOfCancel() {
    return isDeadline(System.nanoTime() - arrivedAt, timeoutNanos)
        ? Status.Code.DEADLINE_EXCEEDED
        : Status.Code.CANCELLED;
  }

  /// Whether a cancellation after this time is close enough to the timeout to be caused by it.
  static boolean isDeadline(long elapsedNanos, long timeoutNanos) {
    long tolerance = Math.min(EARLY_NANOS + timeoutNanos / 20, timeoutNanos / 3 * 2);
    return elapsedNanos >= timeoutNanos - tolerance;
  }

  /// Opens the charge, which counts the call's memory in its client's account. Called on the node
  /// loop.
  ///
  /// @param end the action that ends the call if it is evicted to free memory; used only for a call
  ///   without a connection
  Charge open(AccountTree accounts, long bytes, Runnable end) {
    var connection = caller.connection();
    var charge =
        connection == null
            ? accounts.openAlone(caller.address(), end, bytes)
            : connection.client().open(bytes);
    charge.setTimeout(timeoutNanos);
    return charge;
  }

  /// Returns the call's metadata, or refuses the call if they are not valid.
  ///
  /// @return null if a header is not valid; then the call has been refused
  Rpc.@Nullable Metadata metadataOr(Responder call) {
    if (metadata.hasValue()) {
      return metadata.getValue();
    }
    var status = metadata.getStatus();
    var code = Code.of(status.getCode().value());
    var text = String.valueOf(status.getDescription());
    call.fail(new RpcError(code, text, Failure.INVALID_METADATA));
    return null;
  }

  private static StatusOr<Rpc.Metadata> parse(
      CallOrigin caller, Set<String> keys, Function<String, @Nullable String> headers) {
    try {
      keys.forEach(CallHead::requireKnown);
      var metadata = Rpc.Metadata.parse(headers).from(caller.address(), caller.commonName());
      if (caller.isVouchedFor()) {
        metadata = metadata.with(metadata.credentials().vouchedFor());
      }
      if (caller.tenantUser() != null) {
        metadata = metadata.with(metadata.credentials().orTenantUser(caller.tenantUser()));
      }
      return StatusOr.fromValue(
          caller.group() == null ? metadata : metadata.atUrlOf(caller.group()));
    } catch (IllegalArgumentException e) {
      return StatusOr.fromStatus(
          Status.INVALID_ARGUMENT.withDescription("quorate: " + e.getMessage()));
    }
  }

  /// Refuses an unknown key with Quorate's prefix, because a misspelled key would silently turn a
  /// guarantee off, or send a write to the wrong group.
  private static void requireKnown(String key) {
    if (key.regionMatches(true, 0, Headers.OWN_PREFIX, 0, Headers.OWN_PREFIX.length())
        && !Headers.OWN_OF_REQUESTS.contains(key)) {
      throw new IllegalArgumentException(
          "unknown metadata \"%s\": the known keys are %s"
              .formatted(key, String.join(", ", Headers.OWN_OF_REQUESTS)));
    }
  }

  /// The value of a header. If a token is repeated, the first one counts, as in etcd. For other
  /// repeated headers, the last one counts.
  private static @Nullable String valueOf(String name, Metadata headers) {
    var key = MetadataKeys.named(name);
    if (name.equals(Headers.TOKEN) || name.equals(Headers.AUTHORIZATION)) {
      var all = headers.getAll(key);
      return all == null ? null : all.iterator().next();
    }
    return headers.get(key);
  }
}
