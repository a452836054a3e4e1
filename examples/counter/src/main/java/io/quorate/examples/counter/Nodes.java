package io.quorate.examples.counter;

import io.quorate.embedded.EmbeddedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// The nodes of a temporary cluster in this JVM. A shutdown hook may close them at any time.
final class Nodes implements AutoCloseable {
  private final Layout layout;
  private final List<EmbeddedNode> launched = new ArrayList<>();
  private volatile boolean isClosed;

  Nodes(List<String> names) throws IOException {
    layout = new Layout(names);
  }

  /// Starts a node with the data that it had before. It does not wait for the other nodes.
  synchronized EmbeddedNode launch(String name) {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed");
    }
    var node = EmbeddedNode.launch(layout.flags(name));
    launched.add(node);
    return node;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Stops the nodes, and deletes their data.
  @Override
  public synchronized void close() {
    isClosed = true;
    launched.forEach(EmbeddedNode::close);
    launched.clear();
    try {
      layout.delete();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
