package io.quorate.services.traffic;

import io.quorate.api.quorate.ClientLoad;
import io.quorate.base.accounts.Prices;

/// The counters of a group, a user, an address or a key prefix.
final class Load {
  long calls;
  long requestBytes;
  long responseBytes;
  long refusals;
  long heldBytes;
  long conflicts;

  void add(int moreCalls, long ofRequests, long ofResponses, boolean isRefused) {
    calls += moreCalls;
    requestBytes += ofRequests;
    responseBytes += ofResponses;
    refusals += isRefused ? 1 : 0;
  }

  void add(ClientLoad other) {
    calls += other.getCalls();
    requestBytes += other.getRequestBytes();
    responseBytes += other.getResponseBytes();
    refusals += other.getRefusals();
    heldBytes += other.getHeldBytes();
    conflicts += other.getConflicts();
  }

  /// Turns the counters of a longer time into those of one second.
  void divideBy(double seconds) {
    calls = Math.round((double) calls / seconds);
    requestBytes = Math.round((double) requestBytes / seconds);
    responseBytes = Math.round((double) responseBytes / seconds);
    refusals = Math.round((double) refusals / seconds);
    conflicts = Math.round((double) conflicts / seconds);
  }

  /// One number that combines calls, bytes and memory, so that loads can be compared.
  long weight() {
    return (calls + refusals + conflicts) * Prices.of(0)
        + Prices.of(requestBytes + responseBytes + heldBytes);
  }

  ClientLoad.Builder message() {
    return ClientLoad.newBuilder()
        .setCalls(calls)
        .setRequestBytes(requestBytes)
        .setResponseBytes(responseBytes)
        .setRefusals(refusals)
        .setHeldBytes(heldBytes)
        .setConflicts(conflicts);
  }
}
