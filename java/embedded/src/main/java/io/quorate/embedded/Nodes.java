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

  /// Returns the numbers of the cluster's nodes. This also works after [#close()].
  List<Integer> numbers();

  /// The addresses for clients, in the order of [#numbers()]. Also works after [#close()].
  List<String> addresses();

  /// Returns the port for in-process calls to the running node at an address, or nothing if that
  /// node is not in this JVM. Any thread may call this method.
  default Optional<InProcessPort> port(String address) {
    return Optional.empty();
  }

  String peerUrl(int node) throws IOException;

  void stop(int node) throws IOException;

  /// Starts a node again. If a majority of the nodes is then running, waits until they serve
  /// requests.
  void restart(int node) throws IOException;

  /// Chooses the ports of the next node to be added. If the cluster's only node has run with short
  /// timeouts, that node is restarted with the usual timeouts.
  ///
  /// @return the peer URL of the node to be added
  String prepareNext() throws IOException;

  /// Starts the node that [#prepareNext()] has prepared, and waits until it serves requests.
  ///
  /// @return the new node's number
  int startNext() throws IOException;

  /// Stops a node, and deletes its data.
  void remove(int node) throws IOException;

  /// Stops all nodes, and deletes their directory if it is temporary. A second call has no effect.
  void close() throws IOException;
}
