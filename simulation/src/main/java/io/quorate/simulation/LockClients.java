package io.quorate.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.RangeResponse;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.LockHistory;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Clients that compete for locks, and what they have learned at the end.
final class LockClients {
  private static final int CLIENTS = 3;

  /// The share of runs with such clients. With them, a run takes a quarter longer.
  private static final double SHARE = 0.3;

  /// Ids of leases that no other client uses.
  private static final long FIRST_LEASE = 1 << 24;

  private final World<Outcome> world;
  private final Caller caller;
  private final Draw draw;
  private final LockHistory history = new LockHistory();
  private final List<LockClient> clients = new ArrayList<>();

  /// The keys that exist at the end.
  private final Set<String> remaining = new TreeSet<>();

  private long leases;

  /// @param others records that these clients write, too
  LockClients(World<Outcome> world, Caller caller, Draw draw, KvHistory others) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    int count = draw.chance(SHARE) ? CLIENTS : 0;
    for (int i = 0; i < count; i++) {
      clients.add(
          new LockClient(
              world, caller, draw.split(), others, history, () -> FIRST_LEASE + leases++));
    }
  }

  /// Requests locks between two times, with random intervals around `gap` nanoseconds. Afterwards
  /// the clients still wait for those that they have requested.
  void begin(long gap, long from, long until) {
    if (clients.isEmpty()) {
      return;
    }
    world.timeline().repeat(from, until, () -> draw.delay(gap), () -> draw.pick(clients).act());
    world.timeline().at(until, () -> clients.forEach(LockClient::close));
  }

  /// Reads the queues at every node.
  void readAll() {
    for (var host : world.hosts()) {
      caller.call(
          host,
          "KV/Range",
          LockWire.all(),
          response -> {
            try {
              RangeResponse.parseFrom(response.asByteBuffer())
                  .getKvsList()
                  .forEach(kv -> remaining.add(kv.getKey().toStringUtf8()));
            } catch (InvalidProtocolBufferException e) {
              throw new IllegalStateException(e);
            }
          });
    }
  }

  /// Whether no client holds a lock or waits for one, and no late request can still grant a lease.
  boolean areOver() {
    return history.isOver() && clients.stream().noneMatch(LockClient::hasLateRequest);
  }

  /// @param hasSoundClocks whether no clock of a node has jumped
  void verify(boolean hasSoundClocks) {
    history.verify(hasSoundClocks, List.copyOf(remaining));
  }
}
