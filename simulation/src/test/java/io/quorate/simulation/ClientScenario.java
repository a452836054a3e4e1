package io.quorate.simulation;

import static io.quorate.simulation.Scenario.MILLISECOND;
import static io.quorate.simulation.Scenario.SECOND;
import static io.quorate.simulation.workloads.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeResponse;
import io.quorate.client.core.CallError;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.Keys;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.workloads.SimulatedClient;
import io.quorate.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.List;

/// Three nodes and two real Java clients.
abstract class ClientScenario {
  final Scenario scenario;

  /// The first endpoint of [#client]. It is a follower, and [#other] does not use it.
  final SimulatedHost first;

  final SimulatedClient client;
  final SimulatedClient other;

  ClientScenario() {
    this(Scenario.ofThree(Raft.PROTOCOL));
  }

  ClientScenario(Scenario scenario) {
    this.scenario = scenario;
    scenario.begin();
    scenario.serve();
    scenario.world.run(SECOND);
    first = scenario.follower();
    var hosts = List.of(first, scenario.leader(), scenario.followers().getLast());
    client = scenario.client(hosts);
    other = scenario.client(hosts.subList(1, 3));
  }

  long now() {
    return scenario.world.timeline().now();
  }

  void run(long nanos) {
    scenario.world.run(nanos);
  }

  <T> T result(Promise<T> promise) {
    assertThat(scenario.world.runUntil(promise::hasEnded, MILLISECOND, 40 * SECOND))
        .as("the call ends")
        .isTrue();
    var results = new ArrayList<T>();
    promise.handle(
        results::add,
        why -> {
          throw new AssertionError("the call has failed: " + why);
        });
    return results.getFirst();
  }

  CallError failure(Promise<?> promise) {
    return result(
        promise.<CallError>then(
            value -> {
              throw new AssertionError("the call has succeeded: " + value);
            },
            Promise::of));
  }

  static Promise<PutResponse> put(SimulatedClient by, View view, String key, String value) {
    var request = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    return by.call(view, task -> KeyValueCalls.put(task, request));
  }

  RangeResponse get(SimulatedClient by, View view, String key) {
    return result(
        by.call(view, task -> KeyValueCalls.range(task, Keys.single(bytes(key)).range().build())));
  }

  List<Long> leases(View view) {
    var all =
        result(
            other.call(
                view,
                task ->
                    task.read(
                        LeaseGrpc.getLeaseLeasesMethod(),
                        LeaseLeasesRequest.getDefaultInstance())));
    return all.getLeasesList().stream().map(each -> each.getID()).toList();
  }

  void revoke(long lease) {
    var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    result(other.call(View.DEFAULT, task -> task.write(LeaseGrpc.getLeaseRevokeMethod(), request)));
  }
}
