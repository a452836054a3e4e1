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

  /// Ends the call with a failure, and with a more detailed text in place of the failure's standard
  /// text.
  default void fail(Failure why, String text) {
    fail(RpcError.of(why, text));
  }

  /// Returns the [Charge] that counts the node's memory held by this call. It is [Charge#NONE] if
  /// the call's transport counts nothing.
  default Charge charge() {
    return Charge.NONE;
  }
}
