package io.quorate.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.world.SimulatedHost;
import org.jspecify.annotations.Nullable;

/// A unary call that requires a leader when it starts, like those of jetcd. It may wait for long,
/// and its client can cancel it.
final class PendingCall<T> implements Rpc.Reply {
  private final SimulatedHost host;
  private final Parser<T> parser;
  private @Nullable Runnable whenCancelled;
  private Runnable whenAnswered = () -> {};
  private boolean isCancelled;
  private @Nullable T response;
  private @Nullable String error;

  private PendingCall(SimulatedHost host, Parser<T> parser) {
    this.host = host;
    this.parser = parser;
  }

  /// @param method the full name, such as `v3lockpb.Lock/Lock`
  static <T> PendingCall<T> of(
      Scenario scenario, SimulatedHost host, String method, MessageLite request, Parser<T> parser) {
    return of(scenario, host, method, new Rpc.Metadata(true, null), request, parser);
  }

  static <T> PendingCall<T> of(
      Scenario scenario,
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Parser<T> parser) {
    var call = new PendingCall<>(host, parser);
    scenario.call(host, method, metadata, request, call);
    return call;
  }

  @Override
  public void whenCancelled(Runnable action) {
    whenCancelled = action;
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  public void complete(Bytes encoded) {
    assertThat(isAnswered()).as("answered before").isFalse();
    try {
      response = parser.parseFrom(encoded.asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
    whenAnswered.run();
  }

  @Override
  public void fail(RpcError why) {
    assertThat(isAnswered()).as("answered before").isFalse();
    error = why.code().number() + " " + why.text();
    whenAnswered.run();
  }

  void whenAnswered(Runnable action) {
    whenAnswered = action;
    if (isAnswered()) {
      action.run();
    }
  }

  boolean isAnswered() {
    return response != null || error != null;
  }

  boolean isDone() {
    return response != null;
  }

  T response() {
    return requireNonNull(response, () -> "no response, but " + error);
  }

  /// Code and text; null if the call did not fail.
  @Nullable String error() {
    return error;
  }

  /// Cancels a call that does not wait for others.
  void abandon() {
    isCancelled = true;
  }

  void cancel() {
    host.onLoop(requireNonNull(whenCancelled));
  }
}
