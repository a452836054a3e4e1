package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.CampaignResponse;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.AdminCalls;
import io.quorate.simulation.world.Site;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A client waits in one of etcd's queues, while the replica that serves it leaves its group.
class MovedWaiterTest {
  private static final ByteString NAME = ByteString.copyFromUtf8("job");

  private final ChangeScenario scenario = new ChangeScenario(4, Raft.PROTOCOL);
  private final AdminCalls calls = scenario.calls;

  @BeforeEach
  void place() {
    scenario.cluster.useZones(600 * SECOND);
    scenario.cluster.found(ChangeScenario.groups(Raft.PROTOCOL), Map.of("a", 3, "b", 3));
    scenario.world.run(5 * SECOND);
    scenario.settle();
  }

  private Site voter(int place) {
    return requireNonNull(scenario.cluster.siteOf(scenario.voters(GROUP_A).get(place)));
  }

  /// @param lease the id of the waiter's lease, or 0 to let the node grant one
  private AdminCall<?> enter(Site at, String service, long lease) {
    if (lease != 0) {
      var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(600);
      calls.await(
          calls.call(at, "a", "etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()));
    }
    var lock = LockRequest.newBuilder().setName(NAME).setLease(lease);
    var campaign = CampaignRequest.newBuilder().setName(NAME).setLease(lease);
    return service.equals("lock")
        ? calls.call(at, "a", "v3lockpb.Lock/Lock", lock, LockResponse.parser())
        : calls.call(
            at, "a", "v3electionpb.Election/Campaign", campaign, CampaignResponse.parser());
  }

  private List<String> queue(Site at) {
    return scenario.keys(at, "a").stream().filter(key -> key.startsWith("job/")).toList();
  }

  /// A client that repeats its call at once must not queue behind its own key.
  @ParameterizedTest
  @CsvSource({"lock, 0, drain", "lock, 2, drain", "election, 2, drain", "lock, 2, remove"})
  void keyIsGoneWhenTheCallFails(String service, long lease, String change) {
    var staying = voter(0);
    var leaving = voter(1);
    calls.await(enter(staying, service, 1));
    var waiter = enter(leaving, service, lease);
    scenario.world.run(SECOND / 2);
    assertThat(queue(staying)).hasSize(2);

    if (change.equals("drain")) {
      calls.await(calls.drain(staying, leaving.host.nodeId()));
    } else {
      scenario.beginRemoval(staying, leaving);
    }
    scenario.until("the call ends", waiter::isOver);

    assertThat(waiter.error()).contains("out of service");
    assertThat(queue(staying)).containsExactly("job/1");
  }
}
