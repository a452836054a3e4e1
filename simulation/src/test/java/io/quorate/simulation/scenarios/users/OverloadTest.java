package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Prices;
import io.quorate.client.core.View;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.ServedCall;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.store.etcd.session.Sessions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// One group floods a node, and its neighbour is served.
class OverloadTest {
  private static final String FLOOD = "flood";
  private static final String NEIGHBOUR = "neighbour";
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final RangeRequest GET =
      RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();

  private final ChangeScenario scenario = new ChangeScenario(1, Raft.PROTOCOL);
  private final SimulatedHost host;

  /// The groups of the responses and the texts of the errors, in their order.
  private final List<String> answers = new ArrayList<>();

  OverloadTest() {
    var groups = new LinkedHashMap<String, String>();
    List.of("default", FLOOD, NEIGHBOUR).forEach(name -> groups.put(name, "raft"));
    scenario.cluster.found(groups, Map.of());
    host = scenario.cluster.members().getFirst();
    scenario.world.run(SECOND);
  }

  /// Starts a call and records its answer. Must run on the node's loop.
  private void call(String group, String method, MessageLite request) {
    new ServedCall(
            method.contains(".") ? method : "etcdserverpb." + method,
            Rpc.Metadata.NONE.in(group),
            _ -> answers.add(group),
            status -> {
              if (!status.isOk()) {
                answers.add(String.valueOf(status.getDescription()));
              }
            })
        .onRequest(scenario.cluster.machines.services(host), Bytes.of(request.toByteArray()));
  }

  private void run(Runnable calls) {
    answers.clear();
    host.onLoop(calls);
    scenario.world.run(SECOND);
  }

  private void repeat(int times, String group, String method, MessageLite request) {
    for (int i = 0; i < times; i++) {
      call(group, method, request);
    }
  }

  @Test
  void neighbourOvertakesAFloodWhoseRestIsRefused() {
    run(() -> {
      repeat(5_000, FLOOD, "KV/Range", GET);
      call(NEIGHBOUR, "KV/Range", GET);
    });

    assertThat(answers).hasSize(5_001);
    assertThat(Collections.frequency(answers, Failure.TOO_MANY_REQUESTS.text()))
        .isGreaterThan(2_000);
    answers.removeIf(Failure.TOO_MANY_REQUESTS.text()::equals);
    assertThat(answers).hasSizeGreaterThan(1_500);
    assertThat(answers.indexOf(NEIGHBOUR)).isBetween(0, 110);
    assertThat(scenario.cluster.machines.accounts(host).root().children()).isEmpty();
  }

  @Test
  void neighbourIsServedWithinTheFanOutOfAWrite() {
    var watch =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();
    var put = PutRequest.newBuilder().setKey(KEY).build();
    run(() -> repeat(1_000, FLOOD, "Watch/Watch", watch));

    run(() -> {
      call(FLOOD, "KV/Put", put);
      call(NEIGHBOUR, "KV/Put", put);
    });

    assertThat(answers).hasSize(1_002);
    assertThat(answers.indexOf(NEIGHBOUR)).isBetween(0, 300);
  }

  @Test
  void leasesOfAGroupAreBoundedAndLeaveRoomForThoseOfAnother() {
    var grant = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
    run(() -> call(FLOOD, "Lease/LeaseGrant", grant.toBuilder().setID(1).build()));
    long granted = 1;

    for (int round = 0; round < 8; round++) {
      run(() -> repeat(1_000, FLOOD, "Lease/LeaseGrant", grant));
      granted += Collections.frequency(answers, FLOOD);
    }
    assertThat(answers).containsOnly(Failure.TOO_MANY_LEASES.text());
    assertThat(granted * Prices.LEASE_BYTES)
        .isBetween(SimulatedStores.CLIENT_BYTES / 4, SimulatedStores.CLIENT_BYTES / 3);

    run(() -> {
      call(NEIGHBOUR, "Lease/LeaseGrant", grant);
      call(FLOOD, "Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(1).build());
    });
    assertThat(answers).containsExactlyInAnyOrder(NEIGHBOUR, FLOOD);
  }

  /// Puts a key with a new Java client, and returns the failure; null if the put has succeeded.
  private Failure failureOfPut() {
    var client =
        new SimulatedClient(scenario.world, scenario.cluster.caller, new Draw(1), List.of(host));
    var failures = new ArrayList<Failure>();
    var put = ClientScenario.put(client, View.DEFAULT.inGroup(FLOOD), "order", "paid");
    put.handle(_ -> failures.add(null), why -> failures.add(why.reason()));
    scenario.until("the put ends", put::hasEnded);
    return failures.getFirst();
  }

  @Test
  void sessionsHaveRoomThatLeasesCannotTakeAndAWriteWithoutOneIsRefused() {
    var grant = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
    for (int round = 0; round < 8; round++) {
      run(() -> repeat(1_000, FLOOD, "Lease/LeaseGrant", grant));
    }
    assertThat(answers).containsOnly(Failure.TOO_MANY_LEASES.text());
    var store = scenario.cluster.stores(FLOOD).getFirst();

    assertThat(failureOfPut()).isNull();
    assertThat(store.subject(Sessions.class).count()).isOne();

    var open = OpenSessionRequest.newBuilder().setTtl(3_600).build();
    for (int round = 0; round < 2; round++) {
      run(() -> repeat(1_000, FLOOD, "quorate.v1.Sessions/Open", open));
    }
    long revision = store.revision();
    assertThat(failureOfPut()).isEqualTo(Failure.NO_ROOM_FOR_SESSION);
    assertThat(store.revision()).isEqualTo(revision);
  }
}
