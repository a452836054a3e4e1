package io.quorate.services.calls;

import static java.util.Objects.requireNonNull;

import io.quorate.services.rpc.Verdict;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Limits the large requests that this node has forwarded and that have no answer yet. The link
/// between two nodes has no flow control for single calls, so the serving node would have to keep
/// all requests that lack room. They wait here instead, where they hold their clients back.
final class ForwardWindow {
  private static final int LARGE_BYTES = 16 << 10;
  private static final long GROUP_BYTES = 8 << 20;

  /// A group without a request under way may exceed this, so that no group stops another.
  private static final long TOTAL_BYTES = 16 << 20;

  private record Waiting(Call call, Verdict.Waiter waiter) {}

  private static final class Lane {
    final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    long bytes;
  }

  private final Map<Integer, Lane> lanes = new TreeMap<>();

  /// The group of each call that is under way.
  private final Map<Call, Integer> sent = new LinkedHashMap<>();

  private long bytes;

  Verdict enter(Call call) {
    if (call.request().length() < LARGE_BYTES) {
      return Verdict.PASS;
    }
    var lane = lanes.computeIfAbsent(call.forwardedFor(), _ -> new Lane());
    if (lane.waiting.isEmpty() && hasRoom(lane)) {
      add(call, lane);
      return Verdict.PASS;
    }
    lane.waiting.removeIf(each -> !each.waiter.isWaiting());
    return Verdict.queue(waiter -> lane.waiting.add(new Waiting(call, waiter)));
  }

  private boolean hasRoom(Lane lane) {
    return lane.bytes == 0 || (lane.bytes < GROUP_BYTES && bytes < TOTAL_BYTES);
  }

  private void add(Call call, Lane lane) {
    sent.put(call, call.forwardedFor());
    lane.bytes += call.request().length();
    bytes += call.request().length();
  }

  void leave(Call call) {
    var group = sent.isEmpty() ? null : sent.remove(call);
    if (group == null) {
      return;
    }
    var lane = requireNonNull(lanes.get(group));
    lane.bytes -= call.request().length();
    bytes -= call.request().length();
    while (!lane.waiting.isEmpty() && hasRoom(lane)) {
      var next = lane.waiting.remove();
      if (next.waiter.isWaiting()) {
        add(next.call, lane);
        next.waiter.pass();
      }
    }
    if (lane.bytes == 0) {
      lanes.remove(group, lane);
    }
  }
}
