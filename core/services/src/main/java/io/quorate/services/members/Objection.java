package io.quorate.services.members;

import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.services.rpc.Rpc;

/// Why a change is refused.
///
/// @param failure the error that etcd's clients know
/// @param reason a sentence for the operator, with what to do
record Objection(Failure failure, String reason) {

  /// Fails a call of etcd's API, whose clients match on the exact text.
  void sendWithEtcdsText(Rpc.Reply reply) {
    reply.metadata(Headers.REASON, reason);
    reply.fail(failure);
  }

  /// Fails a call of Quorate's own API with this objection's reason as the error text.
  void sendTo(Rpc.Reply reply) {
    reply.fail(Failure.WRONG_STATE, "quorate: " + reason);
  }
}
