package io.quorate.bench.machines;

import java.io.IOException;

/// The systems under test.
enum Product {
  QUORATE("Quorate"),
  SOFAJRAFT("SOFAJRaft"),
  RATIS("Ratis");

  final String label;

  Product(String label) {
    this.label = label;
  }

  /// Starts one replica of this system's counter.
  ///
  /// @param protocol the protocol of Quorate's group
  Counter start(Place place, String protocol) throws IOException {
    return switch (this) {
      case QUORATE -> new QuorateCounter(place, protocol);
      case SOFAJRAFT -> new SofaCounter(place);
      case RATIS -> new RatisCounter(place);
    };
  }
}
