package io.quorate.services.rpc;

import io.quorate.base.accounts.Charge;
import java.util.function.Consumer;

/// What a transport asks of the node besides its methods. Called on the node loop.

public interface Entry {
  /// The entry of a node without groups, which knows no users and lets everything pass.
  Entry OPEN = new Entry() {};

  /// Charges a call whose request is still arriving to the account of its caller.
  default void identify(Charge charge, Rpc.Metadata metadata) {}

  /// Passes work that is not a method of the API through the stages for memory and for a turn. Such
  /// work is an HTTP page, a four-letter word, or the start of a stream that carries other calls.
  ///
  /// @param heldBytes the part of the charge that needs room; 0 for work that must be done even if
  ///   memory is short, such as a probe
  /// @param refused runs instead of `work` if no room will come
  default void admit(Charge charge, long heldBytes, Runnable work, Consumer<RpcError> refused) {
    work.run();
  }
}
