package io.quorate.services.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.node.requests.CallFailure;

/// What the node's side of a unary call and of a stream have in common.
public interface Responder {

  /// Adds metadata that the client gets at the end of the call.
  default void metadata(String key, String value) {}

  /// Ends the call with an error.
  void fail(RpcError why);

  default void fail(Failure why) {
    fail(RpcError.of(why));
  }

  default void fail(CallFailure why) {
    fail(RpcError.of(why));
  }

  /// Ends the call with a text that says more than the failure's own.
  default void fail(Failure why, String text) {
    fail(RpcError.of(why, text));
  }

  /// What the call holds of the node's memory. It is [Charge#NONE] if its transport counts nothing.
  default Charge charge() {
    return Charge.NONE;
  }
}
