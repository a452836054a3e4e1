package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseRevokeResponse;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/// Clients compete for a lock while nodes crash and are cut off. They repeat calls at other nodes
/// with the same lease, and the first node notices late that its client has gone (etcd-L4).
@Tag("slow")
class LockFaultsTest {
  private static final int CLIENTS = 4;
  private static final int SEEDS = 5;
  private static final long STEP = MILLISECOND;

  private Random random = new Random(0);
  private Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private @Nullable Client holder;
  private long nextLease;
  private int acquired;
  private int repeated;

  /// What a client does next.
  private enum Stage {
    GRANT,
    LOCK,
    HOLD,
    REVOKE,
    DONE
  }

  private final class Client {
    private Stage stage = Stage.GRANT;
    private long lease;
    private @Nullable PendingCall<?> call;
    private @Nullable Node<Outcome> calledNode;
    private SimulatedHost called = scenario.world.hosts().getFirst();
    private long patientUntil;
    private boolean isLast;

    void step() {
      long now = scenario.world.timeline().now();
      var current = call;
      if (stage == Stage.HOLD) {
        if (now >= patientUntil) {
          holder = null;
          stage = Stage.REVOKE;
        }
      } else if (stage == Stage.DONE) {
        return;
      } else if (current == null) {
        begin(now);
      } else if (current.isDone()) {
        call = null;
        onDone(now);
      } else if (current.error() != null) {
        call = null;
        if (stage == Stage.REVOKE && String.valueOf(current.error()).contains("not found")) {
          onDone(now);
        }
      } else if (called.node() != calledNode || now >= patientUntil) {
        repeat(current);
      }
    }

    private void begin(long now) {
      called = scenario.world.hosts().get(random.nextInt(3));
      calledNode = called.node();
      if (calledNode == null || calledNode.isAwaitingAdmission()) {
        return;
      }
      patientUntil = now + (stage == Stage.LOCK ? random.nextLong(5 * SECOND) : 10 * SECOND);
      switch (stage) {
        case GRANT -> {
          lease = ++nextLease;
          var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(6_000).build();
          call = call("etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser());
        }
        case LOCK -> {
          var name = ByteString.copyFromUtf8("l");
          var lock = LockRequest.newBuilder().setName(name).setLease(lease).build();
          call = call("v3lockpb.Lock/Lock", lock, LockResponse.parser());
        }
        case REVOKE -> {
          var revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
          call = call("etcdserverpb.Lease/LeaseRevoke", revoke, LeaseRevokeResponse.parser());
        }
        case HOLD, DONE -> throw new AssertionError(stage);
      }
    }

    private <T> PendingCall<T> call(String method, MessageLite request, Parser<T> parser) {
      return PendingCall.of(scenario, called, method, request, parser);
    }

    private void onDone(long now) {
      switch (stage) {
        case GRANT -> stage = Stage.LOCK;
        case LOCK -> {
          assertThat(holder).as("another client holds the lock").isNull();
          holder = this;
          acquired++;
          stage = Stage.HOLD;
          patientUntil = now + random.nextLong(SECOND);
        }
        case REVOKE -> stage = isLast ? Stage.DONE : Stage.GRANT;
        case HOLD, DONE -> throw new AssertionError(stage);
      }
    }

    /// Abandons a call in order to repeat it. The node of an abandoned lock call learns only later
    /// that its client has gone.
    private void repeat(PendingCall<?> left) {
      repeated++;
      call = null;
      if (stage == Stage.LOCK) {
        var host = called;
        var node = calledNode;
        scenario
            .world
            .timeline()
            .in(
                random.nextLong(random.nextBoolean() ? 10 * SECOND : 5 * MILLISECOND),
                () -> {
                  if (host.node() == node && !left.isAnswered()) {
                    left.cancel();
                  }
                });
      }
    }
  }

  private void disturb() {
    var host = scenario.world.hosts().get(random.nextInt(3));
    if (random.nextBoolean()) {
      host.crash(SimulatedDisk.Loss.NOTHING);
    } else {
      scenario.cutOff(host);
    }
    scenario
        .world
        .timeline()
        .in(
            random.nextLong(6 * SECOND),
            () -> {
              host.start();
              scenario.reconnect(host);
            });
  }

  @ParameterizedTest
  @Variants.OneProtocol
  void lockHasOneHolderAndNoneIsForgotten(Protocol protocol) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      random = new Random(seed);
      scenario = new Scenario(seed, World.Settings.of(3, protocol));
      scenario.begin();
      scenario.serve();
      holder = null;
      var clients = new ArrayList<Client>();
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(new Client());
      }
      compete(clients, 60 * SECOND);
      for (var host : scenario.world.hosts()) {
        host.start();
        scenario.reconnect(host);
      }
      clients.forEach(client -> client.isLast = true);
      long end = scenario.world.timeline().now() + 120 * SECOND;
      while (clients.stream().anyMatch(client -> client.stage != Stage.DONE)) {
        assertThat(scenario.world.timeline().now()).as("seed %s", seed).isLessThan(end);
        step(clients);
      }
    }
    assertThat(acquired).isGreaterThan(20 * SEEDS);
    assertThat(repeated).isGreaterThan(20 * SEEDS);
  }

  private void compete(List<Client> clients, long nanos) {
    long end = scenario.world.timeline().now() + nanos;
    while (scenario.world.timeline().now() < end) {
      if (random.nextInt(4_000) == 0) {
        disturb();
      }
      step(clients);
    }
  }

  private void step(List<Client> clients) {
    clients.forEach(Client::step);
    scenario.world.run(STEP);
  }
}
