package io.quorate.bench.machines;

import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Where a replica runs. Each replica has two ports on loopback: one for peers, and the next one
/// for clients.
///
/// @param index the number of the replica, from 0 to 2
record Place(int index, int firstPort, Path directory) {
  static final int REPLICAS = 3;
  static final String HOST = "127.0.0.1";

  int peerPort() {
    return firstPort + 2 * index;
  }

  String peerAddress() {
    return HOST + ":" + peerPort();
  }

  String name() {
    return "n" + (index + 1);
  }

  Path data() {
    return directory.resolve(name());
  }

  Stream<Place> all() {
    return IntStream.range(0, REPLICAS).mapToObj(each -> new Place(each, firstPort, directory));
  }
}
