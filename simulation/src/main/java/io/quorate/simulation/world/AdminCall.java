package io.quorate.simulation.world;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.api.errors.Code;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.checks.ViolationException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A unary call of an operator. It ends with a response, an error, or a timeout.
///
/// @param <T> the response
public final class AdminCall<T> implements Rpc.Reply {
  private final Parser<T> parser;
  private final List<Runnable> listeners = new ArrayList<>();
  private @Nullable T response;
  private int code;
  private String error = "";
  private String reason = "";
  private boolean isOver;

  AdminCall(Parser<T> parser) {
    this.parser = parser;
  }

  @Override
  public void metadata(String key, String value) {
    reason = value;
  }

  @Override
  public void complete(Bytes encoded) {
    if (!isOver) {
      try {
        response = parser.parseFrom(encoded.asByteBuffer());
      } catch (InvalidProtocolBufferException e) {
        throw new ViolationException("api", "unreadable response: " + e.getMessage());
      }
      end();
    }
  }

  @Override
  public void fail(RpcError why) {
    if (!isOver) {
      code = why.code().number();
      error = why.text();
      end();
    }
  }

  private void end() {
    isOver = true;
    listeners.forEach(Runnable::run);
  }

  /// Runs an action at the end of the call, within the event of the node that answers.
  public void whenOver(Runnable action) {
    if (isOver) {
      action.run();
    } else {
      listeners.add(action);
    }
  }

  public boolean isOver() {
    return isOver;
  }

  public boolean isDone() {
    return response != null;
  }

  /// Whether the call has failed without a certain outcome, or for a reason that may pass.
  public boolean isUnavailable() {
    return isOver && response == null && code == Code.UNAVAILABLE.number();
  }

  /// Returns the error message of the call, or an empty string unless the call has failed.
  public String error() {
    return error;
  }

  /// Returns the response of the call.
  ///
  /// @throws ViolationException if the call has no response
  public T response() {
    if (response == null) {
      throw new ViolationException("C16", "a call on a healthy cluster ends with: " + this);
    }
    return response;
  }

  @Override
  public String toString() {
    return isDone() ? "done" : isOver ? (error + " " + reason).strip() : "no answer";
  }
}
