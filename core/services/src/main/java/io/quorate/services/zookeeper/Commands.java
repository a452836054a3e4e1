package io.quorate.services.zookeeper;

import io.quorate.api.errors.Failure;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.zookeeper.TreeCommand;
import java.util.function.Consumer;

/// Proposes the commands of one connection, with the authority of its caller.
final class Commands {
  private final ServedGroup served;
  private final Caller caller;
  private final Consumer<RpcError> close;

  /// Creates the proposer for the commands of one connection.
  ///
  /// @param close closes the connection
  Commands(ServedGroup served, Caller caller, Consumer<RpcError> close) {
    this.served = served;
    this.caller = caller;
    this.close = close;
  }

  /// A callback that closes the connection if the outcome is unknown. The command may still take
  /// effect, but only until the client has reconnected.
  Callback<Outcome> orClose(Consumer<Outcome> then) {
    return Callback.of(then, why -> close.accept(RpcError.of(why)));
  }

  /// Proposes a command of the connection. If the command is refused because users or roles have
  /// changed, it is proposed again, provided that the caller still has its right.
  void propose(TreeCommand command, Callback<Outcome> call) {
    served.propose(
        caller,
        command.command(),
        Callback.of(
            outcome -> {
              if (outcome instanceof Outcome.Failed(var why) && why == Failure.POLICY_CHANGED) {
                caller.checkAgain(
                    () -> propose(command, call),
                    _ -> call.onResult(new Outcome.Failed(Failure.PERMISSION_DENIED)));
              } else {
                call.onResult(outcome);
              }
            },
            call::onFailure));
  }

  /// The error of a command that has had no effect.
  static RpcError errorOf(Outcome refusal) {
    return RpcError.of(refusal instanceof Outcome.Failed(var why) ? why : Failure.LOCKED);
  }
}
