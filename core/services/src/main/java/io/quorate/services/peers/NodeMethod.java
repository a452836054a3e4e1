package io.quorate.services.peers;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import java.util.function.Consumer;

/// A method that only nodes can call. It travels like a forwarded call, without a check of rights.
///
/// @param <Q> the request
/// @param <A> the answer
public record NodeMethod<Q, A>(String name, Codec<Q> request, Codec<A> answer) {
  /// The handler of this method on the called node. It gets only requests that could be decoded.
  public interface Handler<Q, A> {
    /// Handles one decoded request of another node.
    ///
    /// @param reply fails the call, and reports whether it is cancelled
    /// @param then takes the answer
    void handle(Q request, Rpc.Reply reply, Consumer<A> then);
  }

  public void offer(RpcMethods forNodes, Handler<Q, A> handler) {
    forNodes
        .unary()
        .put(
            name,
            (_, bytes, reply) -> {
              Q decoded;
              try {
                decoded = request.decode(bytes);
              } catch (MalformedException e) {
                reply.fail(Failure.MALFORMED_REQUEST);
                return;
              }
              handler.handle(decoded, reply, given -> reply.complete(answer.encode(given)));
            });
  }

  /// Calls this method on a node that has the replica of a group. An unreadable answer is treated
  /// like a missing answer.
  public void call(
      Forwarder forwarder, int group, Q sent, Consumer<RpcError> failed, Consumer<A> then) {
    Consumer<Bytes> answered =
        bytes -> {
          A decoded;
          try {
            decoded = answer.decode(bytes);
          } catch (MalformedException e) {
            failed.accept(RpcError.of(Failure.TIMED_OUT));
            return;
          }
          then.accept(decoded);
        };
    forwarder
        .unary(name, group)
        .call(Rpc.Metadata.NONE, request.encode(sent), Rpc.Reply.of(answered, failed));
  }
}
