package io.quorate.server.zookeeper;

import java.util.HashMap;
import java.util.Map;

/// Limits the connections of each client address. Any thread may use it.
final class AddressLimit {
  private final int perAddress;

  private final Map<String, Integer> counts = new HashMap<>();

  AddressLimit(int perAddress) {
    this.perAddress = perAddress;
  }

  /// Counts a new connection from an address, unless the address has reached its limit.
  ///
  /// @return false if the limit is reached. After a result of true, the caller must later call
  ///   [#release]
  synchronized boolean acquire(String address) {
    if (counts.getOrDefault(address, 0) == perAddress) {
      return false;
    }

    counts.merge(address, 1, Integer::sum);
    return true;
  }

  synchronized void release(String address) {

    counts.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
  }
}
