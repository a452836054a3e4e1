package io.quorate.embedded;

import io.quorate.client.InProcessPort;
import java.io.IOException;
import java.util.Optional;

/// One node of a real cluster, in this JVM or in another one.
interface Member {
  /// The first URL that the node advertises to clients.
  String address();

  /// Whether it has served clients since its start.
  boolean isReady() throws IOException;

  /// Why it has stopped by itself.
  Optional<String> failure();

  /// Empty if the node is in another JVM, or does not listen.
  Optional<InProcessPort> port();

  /// A second call has no effect.
  void close();
}
