package io.quorate.client.core;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberListRequest;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/// Moves a client to the nearest of its endpoints, also back to one that has failed and returned.
///
/// The round trips to the endpoints are measured only while the client makes calls and none of
/// those calls is fast. So a client that is next to its node, or is idle, makes no additional
/// calls.
final class NearestEndpoint {
  /// A call that takes at most this long proves that no other endpoint is much nearer.
  private static final long FAST = 15 * Loop.MILLISECOND;

  /// The times until the round trips to the endpoints are measured again: a short one at first and
  /// after a failure, and a long one otherwise.
  private static final long SOON = 5 * Loop.SECOND;

  private static final long LATER = 120 * Loop.SECOND;

  private static final long PROBE_TIMEOUT = 3 * Loop.SECOND;

  /// The number of probes per endpoint. The fastest counts, because the first one also waits for
  /// the connection.
  private static final int PROBES = 4;

  private final ClientCore core;
  private final Endpoints endpoints;
  private long dueAt = Loop.FOREVER;
  private long fastest = Loop.FOREVER;
  private boolean isMeasuring;

  NearestEndpoint(ClientCore core, Endpoints endpoints) {
    this.core = core;
    this.endpoints = endpoints;
  }

  /// Records the answer to a call that was free to choose its endpoint, and measures the endpoints
  /// if that is due.
  ///
  /// @param hasMovedOn whether the call failed at another endpoint first
  void onAnswer(long tookNanos, boolean hasMovedOn) {
    long now = core.loop().nanos();
    if (hasMovedOn || dueAt == Loop.FOREVER) {
      dueAt = Math.min(dueAt, now + SOON);
      fastest = Loop.FOREVER;
    }
    fastest = Math.min(fastest, tookNanos);
    if (now >= dueAt && !isMeasuring) {
      if (fastest > FAST && endpoints.count(View.DEFAULT) > 1) {
        measure();
      } else {
        planIn(SOON);
      }
    }
  }

  private void planIn(long nanos) {
    isMeasuring = false;
    dueAt = core.loop().nanos() + nanos;
    fastest = Loop.FOREVER;
  }

  private void measure() {
    isMeasuring = true;
    var roundTrips = new TreeMap<Integer, Long>();
    var probes = new ArrayList<Promise<?>>();
    for (int index : endpoints.inUse()) {
      probes.add(roundTripTo(index, PROBES).map(nanos -> roundTrips.put(index, nanos) == null));
    }
    Promise.allEnded(probes)
        .whenEnded(() -> {
          planIn(roundTrips.size() < probes.size() ? SOON : LATER);
          moveToNearest(roundTrips);
        });
  }

  private Promise<Long> roundTripTo(int index, int probes) {
    long start = core.loop().nanos();
    return listMembers(index, false)
        .then(members -> {
          long took = core.loop().nanos() - start;
          return probes == 1
              ? Promise.of(took)
              : roundTripTo(index, probes - 1).map(later -> Math.min(took, later));
        });
  }

  /// Lists the members at one endpoint, as a probe that any user may send. A linearizable probe
  /// fails at a node without a quorum.
  private Promise<?> listMembers(int index, boolean isLinearizable) {
    var request = MemberListRequest.newBuilder().setLinearizable(isLinearizable).build();
    return core.begin(View.DEFAULT.only(index).within(PROBE_TIMEOUT))
        .read(ClusterGrpc.getMemberListMethod(), request);
  }

  private void moveToNearest(Map<Integer, Long> roundTrips) {
    var present = roundTrips.get(endpoints.first(View.DEFAULT));
    roundTrips.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .filter(nearest -> present != null && present > nearest.getValue() * 5 / 4 + FAST)
        .map(Map.Entry::getKey)
        .ifPresent(index ->
            listMembers(index, true)
                .handle(members -> endpoints.moveTo(index), why -> planIn(SOON)));
  }
}
