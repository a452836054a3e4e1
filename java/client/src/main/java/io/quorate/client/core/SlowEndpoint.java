package io.quorate.client.core;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberListRequest;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/// Moves a client away from an endpoint that has become slow.
///
/// If calls take much longer than they used to, the client compares its endpoints by timing
/// linearizable calls. A slow leader delays all endpoints alike until it has handed over its
/// leadership. So the client compares several times before it accepts the longer times as normal. A
/// client whose calls are as fast as ever makes no additional call.

final class SlowEndpoint {
  /// The length of the periods over which the client averages the durations of its calls.
  private static final long PERIOD = 2 * Loop.SECOND;

  private static final int MAX_COMPARISONS = 6;

  /// How many endpoints are compared: the present one and those after it. The number is limited,
  /// because all clients of an overloaded cluster compare at the same time.
  private static final int MAX_COMPARED = 3;

  private static final int PROBES = 5;
  private static final long PROBE_TIMEOUT = 3 * Loop.SECOND;

  /// The longest random pause before a probe. The probes are spread out, because a node with a CPU
  /// limit is fast for short moments, and could answer a burst of them quickly.
  private static final long PROBE_GAP = 100 * Loop.MILLISECOND;

  private static final long NOTABLE = 25 * Loop.MILLISECOND;

  private static final MemberListRequest PROBE =
      MemberListRequest.newBuilder().setLinearizable(true).build();

  private final ClientCore core;
  private final Endpoints endpoints;

  private long periodEnd = -Loop.FOREVER;
  private long sum;
  private int calls;

  /// The mean time of a call while the endpoint was not slow; 0 before the first answer.
  private long usual;

  private int comparisons;
  private boolean isComparing;

  SlowEndpoint(ClientCore core, Endpoints endpoints) {
    this.core = core;
    this.endpoints = endpoints;
  }

  private static boolean isMuchSlower(long nanos, long than) {
    return nanos > NOTABLE && nanos > 4 * than;
  }

  /// Records the duration of an answered call that was free to choose its endpoint, and compares
  /// the endpoints if calls have become slow.
  void onAnswer(long tookNanos) {
    sum += tookNanos;
    calls++;
    long now = core.loop().nanos();
    if (now < periodEnd || isComparing) {
      return;
    }
    long mean = sum / calls;
    sum = 0;
    calls = 0;
    periodEnd = now + PERIOD;
    if (usual == 0 || !isMuchSlower(mean, usual) || comparisons == MAX_COMPARISONS) {
      // The usual time rises only slowly, so that one partly slow period does not hide the slow
      // periods after it.
      usual = usual == 0 || comparisons == MAX_COMPARISONS ? mean : Math.min(mean, usual * 5 / 4);
      comparisons = 0;
    } else if (endpoints.count(View.DEFAULT) > 1) {
      comparisons++;
      compare();
    }
  }

  private void compare() {
    isComparing = true;
    var times = new TreeMap<Integer, Long>();
    var probes = new ArrayList<Promise<?>>();
    int present = endpoints.first(View.DEFAULT);
    int index = present;
    for (int left = Math.min(MAX_COMPARED, endpoints.count(View.DEFAULT)); left > 0; left--) {
      int probed = index;
      index = endpoints.find(View.DEFAULT, index + 1, any -> true);
      // The first probe is not timed, because it also waits for the connection.
      probes.add(
          probe(probed)
              .then(first -> timeOf(probed, PROBES))
              .map(nanos -> times.put(probed, nanos / PROBES) == null));
    }
    Promise.allEnded(probes)
        .whenEnded(() -> {
          isComparing = false;
          leaveIfSlower(present, times);
        });
  }

  private Promise<?> probe(int index) {
    return core.begin(View.DEFAULT.only(index).within(PROBE_TIMEOUT))
        .read(ClusterGrpc.getMemberListMethod(), PROBE);
  }

  /// Sends the given number of probes to an endpoint, and returns their total time.
  private Promise<Long> timeOf(int index, int probes) {
    if (probes == 0) {
      return Promise.of(0L);
    }
    var loop = core.loop();
    return core.begin(View.DEFAULT)
        .sleep(loop.random(PROBE_GAP))
        .map(done -> loop.nanos())
        .then(start -> probe(index).map(members -> loop.nanos() - start))
        .then(took -> timeOf(index, probes - 1).map(later -> took + later));
  }

  private void leaveIfSlower(int present, Map<Integer, Long> times) {
    long here = times.getOrDefault(present, PROBE_TIMEOUT);
    times.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .filter(fastest -> isMuchSlower(here, fastest.getValue()))
        .ifPresent(fastest -> {
          endpoints.get(present).doubt();
          endpoints.moveTo(fastest.getKey());
        });
  }
}
