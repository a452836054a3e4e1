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
  }

  /// Makes calls, bytes and memory comparable.
  long weight() {
    return (calls + refusals) * Prices.of(0) + Prices.of(requestBytes + responseBytes + heldBytes);
  }

  ClientLoad.Builder message() {
    return ClientLoad.newBuilder()
        .setCalls(calls)
        .setRequestBytes(requestBytes)
        .setResponseBytes(responseBytes)
        .setRefusals(refusals)
        .setHeldBytes(heldBytes);
  }
}
