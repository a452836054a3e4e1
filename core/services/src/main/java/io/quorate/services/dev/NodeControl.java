package io.quorate.services.dev;

import io.quorate.api.quorate.DevNodes;
import java.util.Optional;

/// The port to the process that runs all nodes of `quorate dev`. It is called on the loop of any
/// node, so no method may wait for a node.
public interface NodeControl {
  DevNodes list();

  /// Begins to stop the named node.
  ///
  /// @return the reason for a refusal; empty if the stop has begun
  Optional<String> stop(String name);

  /// Begins to start the named node.
  ///
  /// @param isReplaced whether the member was replaced, so that the node's data must be deleted
  /// @return the reason for a refusal; empty if the start has begun
  Optional<String> start(String name, boolean isReplaced);
}
