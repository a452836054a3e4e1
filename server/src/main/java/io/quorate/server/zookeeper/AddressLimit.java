package io.quorate.server.zookeeper;

import java.util.HashMap;
import java.util.Map;

/// Limits how many of something each client address has at once. Any thread may use it.
final class AddressLimit {
  private final int perAddress;
  private final int inAll;
  private final Map<String, Integer> counts = new HashMap<>();
  private int total;

  AddressLimit(int perAddress, int inAll) {
    this.perAddress = perAddress;
    this.inAll = inAll;
  }

  /// @return false if a limit is reached. Otherwise [#release] must follow
  synchronized boolean acquire(String address) {
    if (total == inAll || counts.getOrDefault(address, 0) == perAddress) {
      return false;
    }
    total++;
    counts.merge(address, 1, Integer::sum);
    return true;
  }

  synchronized void release(String address) {
    total--;
    counts.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
  }
}
