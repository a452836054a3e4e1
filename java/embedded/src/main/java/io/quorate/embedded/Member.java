package io.quorate.embedded;

import io.quorate.client.InProcessPort;
import java.io.IOException;
import java.util.Optional;

/// One node of a real cluster, in this JVM or in another one.
interface Member {
  /// The first URL that the node advertises to clients.
  String address();

  /// Whether the node has begun to serve clients since it was started.
  boolean isReady() throws IOException;

  /// Returns the reason why the node has stopped by itself, or nothing if it has not.
  Optional<String> failure();

  /// Returns the port for in-process calls to the node, or nothing if the node is in another JVM or
  /// is not listening.
  Optional<InProcessPort> port();

  /// Stops the node. A second call has no effect.
  void close();
}
