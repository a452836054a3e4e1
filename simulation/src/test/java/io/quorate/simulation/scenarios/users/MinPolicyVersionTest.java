package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.node.Group;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.Callback;
import io.quorate.services.lease.Lessor;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A change of the policy is in force at a node whose replica of `default` lags.
class MinPolicyVersionTest extends AuthFixture {
  private static final int LAGGING = 2;

  private Group<Outcome> group(int node, int place) {
    return Scenario.nodeOf(world.host(node)).groups().get(place);
  }

  /// Stops or resumes the participation of a node's replica in a group. The node stays connected.
  private void withhold(int node, int place, boolean isWithheld) {
    world.host(node).onLoop(() -> group(node, place).replica().withhold(isWithheld));
    world.run(isWithheld ? 3 * SECOND : 0);
  }

  private Client laggingOwner() {
    enable();
    var ann = owner("ann").in(OTHER).at(LAGGING);
    assertThat(ann.puts("ann/key")).isEqualTo(ALLOWED);
    withhold(LAGGING, 0, true);
    return ann;
  }

  private long countOf(String key) {
    return root.in(OTHER)
        .get("etcdserverpb.KV/Range", range(key, ""), RangeResponse.parser())
        .getCount();
  }

  @Test
  void forbiddenWriteIsRefused() {
    var ann = laggingOwner();
    deleteRole("ann");
    assertThat(ann.puts("ann/late")).isNotEqualTo(ALLOWED);
    assertThat(countOf("ann/late")).isZero();
  }

  @Test
  void anonymousWriteIsRefusedOnceAuthenticationIsOn() {
    withhold(LAGGING, 0, true);
    enable();
    assertThat(anonymous.in(OTHER).at(LAGGING).puts("late")).isNotEqualTo(ALLOWED);
    assertThat(countOf("late")).isZero();
  }

  @Test
  void forbiddenRenewalIsRefused() {
    var ann = laggingOwner();
    long lease = ann.lease();
    ann.does("etcdserverpb.KV/Put", put("ann/leased").setLease(lease));
    deleteRole("ann");
    assertThat(
            ann.open(
                    "etcdserverpb.Lease/LeaseKeepAlive",
                    LeaseKeepAliveRequest.newBuilder().setID(lease))
                .responses)
        .isEmpty();
    var sent = new ArrayList<LeaseState>();
    var outdated =
        new Authority(scenario.store(world.host(LAGGING)).policy().version(), 1, true, List.of());
    world
        .host(0)
        .onLoop(() ->
            group(0, 1)
                .askLessor(true, lease, Lessor.encoded(outdated), Callback.of(sent::add, _ -> {})));
    world.run(SECOND);
    assertThat(sent).containsExactly(LeaseState.OUTDATED);
  }

  @Test
  void forbiddenReadsRevealNothing() {
    var ann = laggingOwner();
    var watch = ann.watch("ann/", "ann0");
    deleteRole("ann");
    root.in(OTHER).puts("ann/secret");
    world.run(SECOND);
    assertThat(ann.tries("etcdserverpb.KV/Range", range("ann/", "ann0").setSerializable(true)))
        .isNotEqualTo(ALLOWED);
    assertThat(
            ann.open("etcdserverpb.KV/RangeStream", range("ann/", "ann0").setSerializable(true))
                .responses)
        .isEmpty();
    assertThat(watch.eventKeys()).isEmpty();
  }

  @Test
  void allowedWatchLosesNoEventWhileItsNodeCatchesUp() {
    var watch = laggingOwner().watch("ann/", "ann0");
    addUser("bob");
    root.in(OTHER).puts("ann/meanwhile");
    withhold(LAGGING, 0, false);
    world.run(3 * SECOND);
    assertThat(watch.eventKeys()).containsExactly("ann/meanwhile");
  }

  @Test
  void newGrantIsNotDenied() {
    laggingOwner();
    var call =
        owner("bob")
            .in(OTHER)
            .at(LAGGING)
            .begin("etcdserverpb.KV/Put", put("bob/key"), Empty.parser());
    withhold(LAGGING, 0, false);
    assertThat(outcome(call)).isEqualTo(ALLOWED);
  }

  @Test
  void changeIsNotAnsweredWhileAGroupLacksAQuorum() {
    enable();
    owner("ann");
    withhold(1, 1, true);
    withhold(2, 1, true);
    var delete = AuthRoleDeleteRequest.newBuilder().setRole("ann");
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(root.tries(AUTH + "RoleDelete", delete))
          .startsWith("14 ")
          .contains("the group other has not confirmed it");
    }
    withhold(1, 1, false);
    world.run(3 * SECOND);
    assertThat(root.tries(AUTH + "RoleDelete", delete))
        .isEqualTo("9 etcdserver: role name not found");
  }

  /// The call waits for the new group, which has no minimum policy version yet when the lagging
  /// node learns of it.
  @Test
  void newGroupRefusesAWriteThatWasCheckedBeforeItsCreation() {
    withhold(LAGGING, 0, true);
    enable();
    root.does(
        "quorate.v1.Groups/Create",
        CreateGroupRequest.newBuilder().setName("new").setProtocol("zab"));
    var call =
        anonymous.in("new").at(LAGGING).begin("etcdserverpb.KV/Put", put("late"), Empty.parser());
    withhold(LAGGING, 0, false);
    assertThat(outcome(call)).isEqualTo("3 etcdserver: user name is empty");
    assertThat(
            scenario
                .store(world.host(LAGGING), group(LAGGING, 2).number())
                .authorizer()
                .minVersion())
        .as("the refusal has not needed the group's first minimum version")
        .isZero();
  }
}
