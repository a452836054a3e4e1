package io.quorate.services.dev;

import io.quorate.api.quorate.DevNodes;
import java.util.Optional;

/// Port to the process that runs all nodes. It is called on the loop of any node, so no method may
/// wait for a node.
public interface NodeControl {
  DevNodes list();

  /// @return the reason for a refusal; empty if the stop has begun
  Optional<String> stop(String name);

  /// @return the reason for a refusal; empty if the start has begun
  Optional<String> start(String name);
}
