package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.client.core.CallError;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.LockQueue;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Scenarios for the cause that the real Java client adds to the error of a call.
class ClientDiagnosisTest extends ClientScenario {
  private static final View PLAIN = View.DEFAULT.writingOnce(false);
  private static final View ONLY_FIRST = View.DEFAULT.only(0);
  private static final String TWO_ARE_DOWN = "no quorum: 2 of 3 nodes cannot be reached";

  private List<SimulatedHost> others() {
    return scenario.world.hosts().stream().filter(each -> !each.equals(first)).toList();
  }

  private void crash(List<SimulatedHost> hosts) {
    hosts.forEach(each -> each.crash(SimulatedDisk.Loss.NOTHING));
    run(3 * SECOND);
  }

  private Promise<?> read(View view) {
    return client.call(
        view, task -> KeyValueCalls.range(task, Keys.single(bytes("k")).range().build()));
  }

  private String message(Promise<?> call) {
    return String.valueOf(failure(call).explained().getDescription());
  }

  @Test
  void guardedWriteWithoutAQuorum() {
    var claim = new Acquirable.Claim(bytes("me"), 60);
    var hold =
        result(
                LockQueue.ofLock("l", false)
                    .acquire(client.core().begin(View.DEFAULT), claim, Loop.FOREVER))
            .orElseThrow();
    var put =
        RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("k"))).build();
    result(client.call(View.DEFAULT, task -> hold.guard(task, put)));
    crash(others());
    var why = failure(client.call(View.DEFAULT, task -> hold.guard(task, put)));
    assertThat(why.effect()).isEqualTo(CallError.Effect.UNKNOWN);
    assertThat(why.explained().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(why.explained().getDescription()).endsWith(TWO_ARE_DOWN);
  }

  @Test
  void readWithoutAQuorum() {
    crash(others());
    var why = failure(read(View.DEFAULT));
    assertThat(why.effect()).isEqualTo(CallError.Effect.NONE);
    assertThat(why.explained().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(why.explained().getDescription())
        .isEqualTo("etcdserver: request timed out; " + TWO_ARE_DOWN);
  }

  @Test
  void writeThatWaitsForASessionWithoutAQuorum() {
    crash(others());
    assertThat(message(put(client, View.DEFAULT, "k", "v"))).endsWith(TWO_ARE_DOWN);
  }

  @Test
  void loginWithoutAQuorumHasOneDiagnosis() {
    crash(others());
    client.core().useCredentials("ann", "password");
    assertThat(message(read(View.DEFAULT))).containsOnlyOnce("2 of 3 nodes cannot be reached");
  }

  @Test
  void allNodesAreDown() {
    crash(scenario.world.hosts());
    for (var call :
        List.of(
            read(View.DEFAULT),
            read(View.DEFAULT.retryingFor(3 * SECOND)),
            put(client, PLAIN, "k", "v"),
            put(client, View.DEFAULT, "k", "v"))) {
      assertThat(message(call)).matches("cannot connect to \\w+; none of 3 nodes answers");
    }
    assertThat(message(read(ONLY_FIRST))).isEqualTo("cannot connect to " + first);
  }

  @Test
  void clientThatIsCutOffDoesNotBlameTheQuorum() {
    result(read(View.DEFAULT));
    client.network().cutOff(20 * SECOND);
    assertThat(message(read(View.DEFAULT)))
        .endsWith(
            "did not answer in time; none of 3 nodes answers, and 2 of them cannot be reached");
  }

  @Test
  void allNodesAreSilent() {
    for (int node = 0; node < 3; node++) {
      result(read(View.DEFAULT.only(node)));
    }
    client.network().cutOff(20 * SECOND);
    assertThat(message(read(View.DEFAULT))).endsWith("in time; none of 3 nodes answers");
  }

  @Test
  void nodeThatIsCutOffIsNamed() {
    scenario.cutOff(first);
    run(3 * SECOND);
    assertThat(message(put(client, PLAIN, "k", "v")))
        .isEqualTo(
            "context deadline exceeded; no quorum: %s is cut off from the majority, or the majority"
                + " is down",
            first);
  }

  @Test
  void timeoutAtTheOnlyEndpointIsNoProofOfALostQuorum() {
    crash(others());
    assertThat(message(read(ONLY_FIRST)))
        .isEqualTo(
            "etcdserver: request timed out; check the load of %s, and that it reaches a majority of"
                + " the nodes",
            first);
  }

  @Test
  void timeoutBeforeTheNodesAnswerIsNoProofOfALostQuorum() {
    crash(others());
    assertThat(message(read(View.DEFAULT.within(2 * SECOND))))
        .isEqualTo(
            "%s did not answer in time; none of 3 nodes answers, and 2 of them cannot be reached",
            first);
  }

  @Test
  void lostAnswerOfOneNodeSaysNothingAboutTheOthers() {
    result(read(View.DEFAULT));
    client.network().silence(first, Fault.Way.OUT, 20 * SECOND);
    assertThat(message(put(client, PLAIN, "k", "v"))).isEqualTo(first + " did not answer in time");
  }

  @Test
  void refusalOfAWorkingClusterHasNoDiagnosis() {
    var late = scenario.client(List.of(others().getFirst(), others().getLast(), first));
    others().forEach(each -> late.network().silence(each, Fault.Way.BOTH, 20 * SECOND));
    assertThat(failure(put(late, View.DEFAULT, "", "v")).explained().getDescription())
        .isEqualTo("etcdserver: key is not provided");
  }
}
