package io.quorate.simulation.workloads.keys;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Clients with leases. They grant, renew and revoke leases at any node, attach keys, or let them
/// expire, and check when leases are gone.
///
/// A lease must last for its TTL, counted on the lessor's clock from when its grant or its last
/// answered renewal was sent (L6). An expired lease never returns (L7).
final class LeaseClients {
  private static final long SECOND = 1_000_000_000;

  /// Number of leases held at the same time.
  private static final int HELD = 6;

  private static final String KEY = "x";

  /// The client's view of a lease.
  private static final class Held {
    final long id;
    final long ttlSeconds;

    /// What each host's clock showed when the last answered grant or renewal of the lease was sent,
    /// by the id of the host.
    Map<Long, Long> since;

    /// The true time at which the last answered request for the lease was sent.
    long sent;

    boolean mayBeRevoked;
    boolean isGone;

    Held(long id, long ttlSeconds, long sent, Map<Long, Long> since) {
      this.id = id;
      this.ttlSeconds = ttlSeconds;
      this.sent = sent;
      this.since = since;
    }
  }

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final KvHistory history;
  private final List<Held> held = new ArrayList<>();
  private long nextId = 1;

  /// Creates the lease clients.
  ///
  /// @param history the key-value history, which must also allow for the writes of these clients
  LeaseClients(World world, Caller caller, Draw draw, KvHistory history) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.history = history;
  }

  /// Sends requests between two times, with random intervals around `gap` nanoseconds.
  void begin(long gap, long from, long until) {
    world.timeline().repeat(from, until, () -> draw.delay(gap), this::act);
  }

  private void act() {
    var host = draw.pick(world.hosts());
    if (!host.takesCalls()) {
      return;
    }
    if (held.size() < HELD) {
      grant(host);
      return;
    }
    var lease = draw.pick(held);
    int choice = draw.below(100);
    if (choice < 15) {
      held.remove(lease); // the lease is no longer renewed
    } else if (choice < 20) {
      lease.mayBeRevoked = true;
      var request = LeaseRevokeRequest.newBuilder().setID(lease.id).build();
      caller.call(host, "Lease/LeaseRevoke", request, answer -> onRevoked(lease));
    } else if (choice < 30) {
      var key = KEY + lease.id;
      // The key is written twice: by this put, and by its deletion when the lease ends.
      history.mayBeWritten(key, 2, host.trueTime());
      var request =
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease.id).build();
      caller.call(host, "KV/Put", request, answer -> {});
    } else {
      renew(host, lease);
    }
  }

  private void grant(SimulatedHost host) {
    var lease = new Held(nextId++, 2 + draw.below(3), host.trueTime(), clocks());
    var request = LeaseGrantRequest.newBuilder().setID(lease.id).setTTL(lease.ttlSeconds).build();
    caller.call(
        host,
        "Lease/LeaseGrant",
        request,
        answer -> {
          if (held.size() < HELD) {
            held.add(lease);
          }
        });
  }

  private void onRevoked(Held lease) {
    lease.isGone = true;
    world.coverage().record("lease revoked");
  }

  private Map<Long, Long> clocks() {
    var clocks = new TreeMap<Long, Long>();
    for (var host : world.hosts()) {
      clocks.put(host.id(), host.clock().getAsLong());
    }
    return clocks;
  }

  /// Renews a lease, using a new keep-alive stream for each renewal.
  private void renew(SimulatedHost host, Held lease) {
    caller.open(
        host,
        "etcdserverpb.Lease/LeaseKeepAlive",
        LeaseKeepAliveRequest.newBuilder().setID(lease.id).build(),
        () -> new Renewal(host, lease),
        StreamRpc.Requests::onEnd);
  }

  private final class Renewal implements StreamRpc.Responses {
    private final SimulatedHost host;
    private final Held lease;
    private final long sent;
    private final Map<Long, Long> since = clocks();
    private final boolean wasGone;

    Renewal(SimulatedHost host, Held lease) {
      this.host = host;
      this.lease = lease;
      this.sent = host.trueTime();
      this.wasGone = lease.isGone;
    }

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(Bytes response) {
      try {
        var answer = LeaseKeepAliveResponse.parseFrom(response.asByteBuffer());
        if (answer.getTTL() == 0) {
          gone();
        } else {
          check(!wasGone, "L7", "lease %d is renewed although it was missing before", lease.id);
          world.coverage().record("lease renewed");
          if (sent > lease.sent) {
            lease.sent = sent;
            lease.since = since;
          }
        }
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }

    private void gone() {
      lease.isGone = true;
      held.remove(lease);
      if (lease.mayBeRevoked) {
        return;
      }
      world.coverage().record("lease seen expired");
      long most = 0;
      for (var each : world.hosts()) {
        long then = lease.since.getOrDefault(each.id(), Long.MIN_VALUE);
        most = Math.max(most, each.clock().getAsLong() - then);
      }
      check(
          most >= lease.ttlSeconds * SECOND,
          "L6",
          "lease %d with a TTL of %d s is missing %d ms after its renewal was sent, according to"
              + " node %s",
          lease.id,
          lease.ttlSeconds,
          (host.trueTime() - lease.sent) / 1_000_000,
          host);
    }

    @Override
    public void complete() {}

    @Override
    public void fail(RpcError why) {}
  }
}
