package io.quorate.server.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.services.rpc.Responder;
import io.quorate.services.rpc.RpcError;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The open streams, the unary calls that may wait for long, and whether new calls are accepted.
/// Used only on the node's loop.
final class OpenCalls {

  private final Set<StreamCall> streams = new LinkedHashSet<>();
  private final Set<UnaryCall> waiting = new LinkedHashSet<>();
  private boolean mayWait = true;
  private boolean over;

  /// Registers a streaming call as open, until [#onClosed] is called for it.
  void onOpened(StreamCall stream) {
    streams.add(stream);
  }

  void onClosed(StreamCall stream) {
    streams.remove(stream);
  }

  /// Registers a unary call that may wait for long, until [#onAnswered]. A call may wait several
  /// times.
  ///
  /// @return false if calls may no longer wait
  boolean addWaiting(UnaryCall call) {
    if (mayWait) {
      waiting.add(call);
    }
    return mayWait;
  }

  void onAnswered(UnaryCall call) {
    waiting.remove(call);
  }

  /// Cancels the unary calls that wait, so that they are answered soon.
  void cancelWaiting() {
    mayWait = false;
    var all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(UnaryCall::cancel);
  }

  /// Refuses a new call if the server is stopping.
  boolean refuses(Responder call) {
    if (over) {
      call.fail(Failure.STOPPED);
    }
    return over;
  }

  /// Ends all streams and refuses further calls. Clients continue at another node from their last
  /// position (etcd-140).
  void end() {
    over = true;
    List.copyOf(streams).forEach(stream -> stream.end(RpcError.of(Failure.STOPPED)));
  }
}
