package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.RecoverGroupRequest;
import io.quorate.api.quorate.RecoverGroupResponse;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.AdminCalls;
import io.quorate.simulation.world.Site;
import io.quorate.store.etcd.request.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Five nodes, on which the placed groups `a` and `b` lose their quorums. `default` keeps its own.
abstract class LostGroups {
  final ChangeScenario scenario = new ChangeScenario(5, Raft.PROTOCOL);
  final AdminCalls calls = scenario.calls;

  void place(int replicasOfA, int replicasOfB) {
    scenario.cluster.useZones(600 * SECOND);
    scenario.cluster.found(
        ChangeScenario.groups(Raft.PROTOCOL), Map.of("a", replicasOfA, "b", replicasOfB));
    scenario.world.run(5 * SECOND);
    scenario.settle();
    scenario.write(scenario.site(1));
    scenario.cluster.checker.allowDeletions(GROUP_A);
  }

  List<Site> with(int group) {
    return scenario.voters(group).stream()
        .map(node -> requireNonNull(scenario.cluster.siteOf(node)))
        .toList();
  }

  List<Site> running() {
    return scenario.cluster.sites(Site.Use.MEMBER).stream()
        .filter(site -> site.host.isUp())
        .toList();
  }

  Site without(int group) {
    return running().stream().filter(site -> !with(group).contains(site)).toList().getFirst();
  }

  /// Switches off the voters of a group from a place in its list on.
  List<Site> lose(int group, int from) {
    scenario.world.run(SECOND / 2); // until the followers have applied all entries
    var lost = with(group).subList(from, with(group).size());
    lost.forEach(site -> site.host.switchOff());
    return lost;
  }

  AdminCall<RecoverGroupResponse> begin(Site at, RecoverGroupRequest.Builder request) {
    return calls.call(
        at, "default", "quorate.v1.Groups/Recover", request, RecoverGroupResponse.parser());
  }

  static RecoverGroupRequest.Builder of(String group) {
    return RecoverGroupRequest.newBuilder().setName(group);
  }

  AdminCall<RecoverGroupResponse> end(AdminCall<RecoverGroupResponse> call) {
    scenario.until("the recovery ends", call::isOver);
    return call;
  }

  AdminCall<RecoverGroupResponse> recover(Site at, RecoverGroupRequest.Builder request) {
    scenario.world.run(3 * SECOND);
    return end(begin(at, request));
  }

  RecoverGroupResponse recover(String group) {
    var done = recover(running().getFirst(), of(group)).response();
    scenario.world.run(SECOND / 2); // until all nodes have heard of it
    return done;
  }

  Map<String, KeyValue> content(String group) {
    var content = new TreeMap<String, KeyValue>();
    calls
        .await(calls.readAll(running().getFirst(), group))
        .getKvsList()
        .forEach(kv -> content.put(kv.getKey().toStringUtf8(), kv));
    return content;
  }

  /// Leaves one follower of `a`, which has acknowledged a write and has heard nothing since.
  Site followerWithAnUnappliedEntry(Consumer<Site> write) {
    scenario.world.run(3 * SECOND);
    var voters = with(GROUP_A);
    var leader =
        voters.stream()
            .filter(site -> scenario.group(site, GROUP_A).isLeader())
            .toList()
            .getFirst();
    var followers = voters.stream().filter(site -> !site.equals(leader)).toList();
    var survivor = followers.getFirst();
    followers.stream().skip(1).forEach(site -> site.host.switchOff());
    scenario.world.network().slow(leader.host.id(), survivor.host.id(), SECOND / 20);
    write.accept(leader);
    leader.host.switchOff();
    survivor.host.switchOff();
    scenario.world.run(SECOND);
    survivor.host.switchOn();
    scenario.world.run(3 * SECOND);
    return survivor;
  }

  void assertEnded(boolean isCommitted) {
    scenario.world.run(5 * SECOND);
    for (var group : List.of("a", "b")) {
      assertThat(content(group).containsKey("both")).as(group).isEqualTo(isCommitted);
      calls.await(calls.put(running().getFirst(), group, "both", "unlocked"));
    }
  }

  AdminCall<DeleteGroupResponse> deleteByForce(String group) {
    var call = calls.delete(running().getFirst(), group, true);
    scenario.until("the deletion ends", call::isOver);
    return call;
  }

  /// Opens a session in `a`, and returns the id of its first transaction.
  TransactionId newTransaction() {
    var at = with(GROUP_A).getFirst();
    var grant = LeaseGrantRequest.newBuilder().setTTL(600).setID(1);
    calls.await(
        calls.call(at, "a", "etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()));
    var open = OpenSessionRequest.newBuilder().setLeaseId(1);
    var session =
        calls.await(
            calls.call(at, "a", "quorate.v1.Sessions/Open", open, OpenSessionResponse.parser()));
    return new TransactionId(GROUP_A, SessionId.parse(session.getSession()).number(), 1);
  }
}
