package io.quorate.embedded;

import io.quorate.client.InProcessPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Starts and stops the nodes of a cluster, in this JVM or in another one. A method that takes the
/// number of a node throws [IllegalArgumentException] if there is no such node.
interface Nodes {
  /// The time limit for the start of a node.
  int START_SECONDS = 30;

  /// Also works after [#close()].
  List<Integer> numbers();

  /// The addresses for clients, in the order of [#numbers()]. Also works after [#close()].
  List<String> addresses();

  /// The port of the running node at an address; empty if it is not in this JVM. Any thread may
  /// ask.
  default Optional<InProcessPort> port(String address) {
    return Optional.empty();
  }

  String peerUrl(int node) throws IOException;

  void stop(int node) throws IOException;

  /// Waits until the nodes serve requests, if a majority of them runs.
  void restart(int node) throws IOException;

  /// Chooses the ports of the next node. If the cluster's only node has run with short timeouts, it
  /// is restarted with the usual ones.
  ///
  /// @return its peer URL
  String prepareNext() throws IOException;

  /// Starts the node of [#prepareNext()], and waits until it serves requests.
  ///
  /// @return its number
  int startNext() throws IOException;

  /// Stops a node, and deletes its data.
  void remove(int node) throws IOException;

  /// Stops all nodes, and deletes a temporary directory. A second call has no effect.
  void close() throws IOException;
}
