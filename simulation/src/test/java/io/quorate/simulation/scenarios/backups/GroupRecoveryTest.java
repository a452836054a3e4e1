package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static io.quorate.simulation.scenarios.fixtures.TransactionScenario.key;
import static io.quorate.simulation.scenarios.fixtures.TransactionScenario.part;
import static io.quorate.simulation.scenarios.fixtures.TransactionScenario.putOp;
import static io.quorate.simulation.scenarios.fixtures.TransactionScenario.writing;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleAddResponse;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleGrantPermissionResponse;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.LeaseTimeToLiveResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.ConfigureGroupResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.RecoverGroupResponse;
import io.quorate.api.quorate.RestoreResponse;
import io.quorate.api.quorate.ZoneNames;
import io.quorate.base.Bytes;
import io.quorate.client.core.AdminSessions;
import io.quorate.client.core.View;
import io.quorate.node.Node;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.trials.RecoveryTrial;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.GroupUpload;
import io.quorate.simulation.world.Site;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.Target;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.Meta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupRecoveryTest extends LostGroups {
  /// The revision floor of a group that is recovered when the simulated clock starts.
  private static final long FLOOR = 365 * 86_400 * 100_000L;

  /// The number of the first recovered group.
  private static final int RECOVERED = 4;

  private GroupDirectory directory(Site at) {
    return scenario.cluster.machines.of(at.host, Node.DEFAULT_GROUP).groups();
  }

  private void awaitCopy(Site at) {
    scenario.until("the copy begins", () -> !directory(at).restores().pending().isEmpty());
  }

  /// Writes so much data to the group `a` that a copy of it needs several parts.
  private void fill() {
    for (int i = 0; i < 30; i++) {
      calls.await(calls.put(scenario.site(1), "a", "large" + i, "x".repeat(20_000)));
    }
  }

  @Test
  void groupContinuesWithItsDataAndSettings() {
    place(3, 3);
    fill();
    calls.await(
        calls.switchGroup(
            scenario.site(1), ChangeScenario.switching("a", "raft").setLeaderLeaseMillis(200)));
    var quota =
        ConfigureGroupRequest.newBuilder()
            .setName("a")
            .setSettings(GroupSettings.newBuilder().setQuotaBytes(1 << 30));
    calls.await(
        calls.call(
            scenario.site(1),
            "default",
            "quorate.v1.Groups/Configure",
            quota,
            ConfigureGroupResponse.parser()));
    var before = content("a");
    var era = scenario.cluster.checker.era(GROUP_A);
    var limits = directory(scenario.site(1)).limitsOf(GROUP_A);
    var lost = lose(GROUP_A, 1);

    var done = recover(without(GROUP_A), of("a")).response();
    assertThat(done.getNodeId()).isEqualTo(with(GROUP_A).getFirst().host.nodeId());
    assertThat(done.getMissingVotersList()).hasSize(2);
    scenario.world.run(10 * SECOND);
    assertThat(content("a")).isEqualTo(before);
    assertThat(directory(running().getFirst()).limitsOf(RECOVERED)).isEqualTo(limits);
    assertThat(Target.of(scenario.cluster.checker.era(RECOVERED))).isEqualTo(Target.of(era));
    assertThat(with(RECOVERED)).doesNotContainAnyElementsOf(lost);
  }

  @Test
  void rolesKeepTheirPermissions() {
    place(2, 2);
    var at = without(GROUP_A);
    var add = AuthRoleAddRequest.newBuilder().setName("app");
    calls.await(
        calls.call(at, "default", "etcdserverpb.Auth/RoleAdd", add, AuthRoleAddResponse.parser()));
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("app");
    grant.getPermBuilder().setKey(key("key"));
    for (var group : List.of("a", "b")) {
      calls.await(
          calls.call(
              at,
              group,
              "etcdserverpb.Auth/RoleGrantPermission",
              grant,
              AuthRoleGrantPermissionResponse.parser()));
    }
    lose(GROUP_A, 1);
    recover("a");
    var roles = scenario.cluster.machines.of(at.host, Node.DEFAULT_GROUP).policy().roles();
    assertThat(requireNonNull(roles.get("app")).permissions())
        .map(each -> each.group())
        .containsExactlyInAnyOrder(RECOVERED, GROUP_B);
  }

  @Test
  void revisionsOfLostWritesAreNotUsedAgain() {
    place(3, 3);
    var survivor = with(GROUP_A).getFirst();
    survivor.host.switchOff();
    scenario.world.run(3 * SECOND);
    long seen =
        calls
            .await(scenario.calls.put(with(GROUP_A).get(1), "a", "lost", ""))
            .getHeader()
            .getRevision();
    lose(GROUP_A, 1);
    survivor.host.switchOn();
    scenario.world.run(3 * SECOND);

    var done = recover("a");
    assertThat(done.getKeptRevision()).isLessThan(seen);
    assertThat(done.getRevision()).isGreaterThan(FLOOR);
    assertThat(calls.await(calls.put(survivor, "a", "next", "")).getHeader().getRevision())
        .isEqualTo(done.getRevision() + 1);
    var old = RangeRequest.newBuilder().setKey(key("lost")).setRevision(seen);
    var read = calls.call(survivor, "a", "etcdserverpb.KV/Range", old, RangeResponse.parser());
    scenario.until("the read ends", read::isOver);
    assertThat(read.error()).contains("compacted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void writeThatTheSurvivorHoldsButHasNotAppliedIsKept(String protocol) {
    place(3, 3);
    calls.await(calls.switchGroup(scenario.site(1), ChangeScenario.switching("a", protocol)));
    fill();
    var survivor = followerWithAnUnappliedEntry(at -> calls.await(calls.put(at, "a", "last", "")));
    long applied = recover(survivor, of("a").setDryRun(true)).response().getKeptRevision();

    assertThat(recover("a").getKeptRevision()).isEqualTo(applied + 1);
    assertThat(content("a")).containsKeys("large0", "last");
    assertThat(
            scenario
                .cluster
                .machines
                .of(with(RECOVERED).getFirst().host, RECOVERED)
                .revisions()
                .gap()
                .last())
        .as("the lost voters may have given the last revision to another write")
        .isEqualTo(applied);
    scenario.world.run(5 * SECOND);
    assertThat(scenario.cluster.machines.hasData(survivor.host, GROUP_A)).isFalse();
  }

  /// The old voters reach all nodes, but cannot catch up with `default`.
  private void assertOldVotersServeNothingOld(List<Site> old) {
    var acknowledged = new ArrayList<String>();
    var reads = new ArrayList<AdminCall<RangeResponse>>();
    for (int i = 0; i < 20; i++) {
      for (var site : old) {
        var key = "late%s-%s".formatted(i, site.host.id());
        var put = calls.put(site, "a", key, "");
        put.whenOver(() -> {
          if (put.isDone()) {
            acknowledged.add(key);
          }
        });
        reads.add(calls.readAll(site, "a"));
      }
      scenario.world.run(SECOND / 4);
    }
    assertThat(directory(old.getFirst()).numberOf("a")).hasValue(GROUP_A);
    assertThat(scenario.keys(with(RECOVERED).getFirst(), "a")).containsAll(acknowledged);
    assertThat(reads)
        .filteredOn(AdminCall::isDone)
        .allMatch(read -> read.response().getHeader().getRevision() > FLOOR);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1_000})
  void explicitBumpReplacesTheFloor(long bump) {
    place(3, 3);
    lose(GROUP_A, 1);

    var done =
        recover(running().getFirst(), of("a").setBumpRevision(bump).setKeepRevisions(bump == 0))
            .response();

    assertThat(done.getRevision()).isEqualTo(done.getKeptRevision() + bump);
  }

  @Test
  void groupWhoseZoneIsLostContinuesInTheZoneOfItsLearner() {
    place(3, 3);

    var settings =
        GroupSettings.newBuilder()
            .setReplicas(1)
            .setZones(ZoneNames.newBuilder().addNames("zone2"))
            .setLearnerZones(ZoneNames.newBuilder().addNames("zone0"));
    calls.await(calls.configure(scenario.site(1), "a", settings));
    scenario.world.run(20 * SECOND);
    running().stream()
        .filter(site -> scenario.cluster.zoneOf(site.host).equals("zone2"))
        .forEach(site -> site.host.switchOff());

    recover("a");

    assertThat(with(RECOVERED))
        .extracting(site -> scenario.cluster.zoneOf(site.host))
        .containsExactly("zone0");
  }

  /// Cuts the links between some sites and all others.
  private void cutOff(List<Site> apart) {
    for (var one : apart) {
      for (var other : scenario.cluster.sites()) {
        if (!apart.contains(other)) {
          scenario.world.network().cut(one.host.id(), other.host.id());
          scenario.world.network().cut(other.host.id(), one.host.id());
        }
      }
    }
  }

  private <T> AdminCall<T> ended(AdminCall<T> call) {
    scenario.until("the call ends", call::isOver);
    return call;
  }

  @Test
  void oldVotersThatStartApartServeOnlyWeakReads() {
    place(3, 3);
    var old = lose(GROUP_A, 1);
    recover("a");
    cutOff(old);
    old.forEach(site -> site.host.switchOn());
    scenario.world.run(3 * SECOND);
    var at = old.getFirst();
    var weak = RangeRequest.newBuilder().setKey(key("k")).setSerializable(true);
    var lease = LeaseTimeToLiveRequest.newBuilder().setID(1);

    assertThat(scenario.group(at, GROUP_A).leadership().leader()).isNotNull();
    assertThat(
            List.of(
                ended(calls.put(at, "a", "k", "")),
                ended(calls.get(at, "a", "k")),
                ended(
                    calls.call(
                        at,
                        "a",
                        "etcdserverpb.Lease/LeaseTimeToLive",
                        lease,
                        LeaseTimeToLiveResponse.parser()))))
        .allMatch(call -> call.error().contains("--serve-without-default"));
    assertThat(
            ended(calls.call(at, "a", "etcdserverpb.KV/Range", weak, RangeResponse.parser()))
                .isDone())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void siteServesApartIfItKeptRunningOrHasTheFlag(boolean restarts) {
    place(3, 3);
    var apart = with(GROUP_A).subList(0, 2);
    cutOff(apart);
    if (restarts) {
      serveWithoutDefault();
      apart.forEach(site -> site.host.switchOff());
      apart.forEach(site -> site.host.switchOn());
    }
    scenario.world.run(10 * SECOND);

    assertThat(ended(calls.put(apart.getFirst(), "a", "k", "")).isDone()).isTrue();
  }

  /// Gives the flag `--serve-without-default` to the nodes that start from now on.
  private void serveWithoutDefault() {
    scenario.cluster.machines.placeWith(
        host -> new PlacerTask.Settings(scenario.cluster.zoneOf(host), 600 * SECOND, true));
  }

  /// With `--serve-without-default`, only the hellos of the other nodes keep the old voters from
  /// serving.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldVotersThatRestartServeNothingOld(boolean hasFlag) {
    place(3, 3);
    var old = lose(GROUP_A, 1);
    recover("a");
    if (hasFlag) {
      serveWithoutDefault();
    }
    running().forEach(site -> scenario.withhold(site, Node.DEFAULT_GROUP));
    old.forEach(site -> site.host.switchOn());
    assertOldVotersServeNothingOld(old);
  }

  /// The links of the paused voters have stayed open, so these voters get no new hello.
  @Test
  void oldVotersThatWerePausedServeNothingOld() {
    place(3, 3);
    var old = with(GROUP_A).subList(1, 3);
    long end = scenario.world.timeline().now() + 20 * SECOND;
    for (var site : old) {
      scenario.withhold(site, Node.DEFAULT_GROUP);
    }
    scenario.world.run(SECOND / 10);
    old.forEach(site -> site.host.pause(20 * SECOND));
    recover(with(GROUP_A).getFirst(), of("a")).response();
    scenario.world.run(end + SECOND / 5 - scenario.world.timeline().now());
    assertOldVotersServeNothingOld(old);
  }

  @Test
  void oldReplicasThatReturnAreDeleted() {
    place(3, 3);
    var lost = lose(GROUP_A, 1);
    recover("a");
    calls.await(calls.put(running().getFirst(), "a", "later", ""));
    lost.forEach(site -> site.host.switchOn());
    scenario.world.run(10 * SECOND);
    for (var site : running()) {
      assertThat(scenario.cluster.machines.hasData(site.host, GROUP_A)).isFalse();
      assertThat(scenario.keys(site, "a")).contains("later");
    }
  }

  @Test
  void badRequestsAndADryRunChangeNothing() {
    place(3, 1);
    var at = without(GROUP_A);
    assertThat(recover(at, of("a")).error()).contains("a quorum of its voters is up");
    assertThat(recover(at, of("default")).error()).contains("A lost quorum");
    assertThat(recover(at, of("c")).error()).contains("there is no group");
    assertThat(recover(at, of("a").setBumpRevision(-1)).error()).contains("can be bumped by");
    lose(GROUP_A, 1);
    assertThat(recover(at, of("a").setMember("n9")).error()).contains("choose among n");
    assertThat(recover(at, of("a").setDryRun(true)).response().getKeptRevision()).isEqualTo(2);
    assertThat(directory(at).lastNumber()).isEqualTo(GROUP_B);
  }

  @Test
  void groupWithoutASurvivorNeedsASnapshot() {
    place(2, 2);
    lose(GROUP_A, 0);
    assertThat(recover(running().getFirst(), of("a")).error()).contains("group restore --replace");
  }

  @Test
  void survivorThatIsCutOffLeavesAWorkingGroupAlone() {
    place(3, 3);
    var alone = with(GROUP_A).getFirst();
    scenario.lead(without(GROUP_A), Node.DEFAULT_GROUP);
    for (var other : with(GROUP_A).subList(1, 3)) {
      scenario.cut(alone, other);
      scenario.cut(other, alone);
    }
    assertThat(recover(alone, of("a")).error()).contains("a quorum of its voters is up");
  }

  /// Leaves two of the four replicas of `a`. One of them lacks the key `last`, and cannot fetch it.
  ///
  /// @return that one
  private Site loseWithALaggard(int laggard) {
    place(4, 1);
    scenario.lead(without(GROUP_A), Node.DEFAULT_GROUP);
    var behind = with(GROUP_A).get(laggard);
    var ahead = with(GROUP_A).get(1 - laggard);
    scenario.withhold(behind, GROUP_A);
    scenario.world.run(3 * SECOND);
    with(GROUP_A).stream()
        .filter(site -> !site.equals(behind))
        .forEach(site -> scenario.cut(site, behind));
    scenario.world.run(3 * SECOND);
    calls.await(calls.put(ahead, "a", "last", ""));
    lose(GROUP_A, 2);
    return behind;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void mostAdvancedReplicaIsChosen(int laggard) {
    var behind = loseWithALaggard(laggard);
    var preview = recover(without(GROUP_A), of("a").setDryRun(true)).response();
    assertThat(preview.getNodeId()).isNotEqualTo(behind.host.nodeId());
    assertThat(preview.getKeptRevision()).isEqualTo(3);
  }

  @Test
  void namedReplicaIsChosen() {
    var member = Long.toHexString(loseWithALaggard(1).host.nodeId());
    var preview = recover(without(GROUP_A), of("a").setDryRun(true).setMember(member)).response();
    assertThat(preview.getKeptRevision()).isEqualTo(2);
  }

  @Test
  void interruptedRecoveryCanBeRepeated() {
    place(3, 3);
    fill();
    var before = content("a");
    var survivor = with(GROUP_A).getFirst();
    var at = without(GROUP_A);
    lose(GROUP_A, 1);
    scenario.world.run(3 * SECOND);
    var first = begin(at, of("a"));
    awaitCopy(at);
    scenario.restart(survivor);
    assertThat(end(first).isUnavailable()).isTrue();
    scenario.world.run(3 * SECOND);

    recover("a");
    assertThat(content("a")).isEqualTo(before);
    scenario.until("the first copy is deleted", () -> directory(at).restores().pending().isEmpty());
  }

  /// The answer to a client that can cancel its call.
  private static final class Cancellable implements Rpc.Reply {
    Runnable cancel = () -> {};
    String outcome = "";

    @Override
    public void whenCancelled(Runnable action) {
      cancel = action;
    }

    @Override
    public void complete(Bytes response) {
      outcome = "recovered";
    }

    @Override
    public void fail(RpcError why) {
      outcome = "failed";
    }
  }

  /// The client cancels the recovery while the store is copied, or while the copy is sent.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cancelledRecoveryLeavesNothingBehind(boolean isSending) {
    place(3, 3);
    fill();
    var survivor = followerWithAnUnappliedEntry(at -> calls.await(calls.put(at, "a", "last", "")));
    Supplier<List<String>> stores =
        () -> scenario.cluster.machines.directories(survivor.host, GROUP_A);
    var reply = new Cancellable();
    scenario.cluster.root.call(
        survivor.host, "quorate.v1.Groups/Recover", Rpc.Metadata.NONE, of("a").build(), reply);
    scenario.until("the store is copied", () -> stores.get().size() == 2);
    if (isSending) {
      awaitCopy(survivor);
      scenario.world.run(SECOND / 500);
    }
    survivor.host.onLoop(() -> reply.cancel.run());
    scenario.world.run(40 * SECOND);

    assertThat(reply.outcome).isEqualTo("failed");
    assertThat(stores.get()).hasSize(1);
    assertThat(directory(survivor).withReplicas())
        .map(each -> each.number())
        .containsExactly(GROUP_A, GROUP_B);
    recover("a");
    assertThat(content("a")).containsKey("last");
  }

  /// The storage of the survivor hangs when the copy has begun.
  private AdminCall<RecoverGroupResponse> beginSlowly(Site survivor, long nanos) {
    scenario.world.run(3 * SECOND);
    var call = begin(survivor, of("a"));
    awaitCopy(survivor);
    survivor.host.hangStorage(nanos);
    return call;
  }

  @Test
  void quorumThatReturnsDuringTheCopyEndsTheRecovery() {
    place(3, 3);
    fill();
    var lost = lose(GROUP_A, 1);
    var call = beginSlowly(with(GROUP_A).getFirst(), 8 * SECOND);
    lost.forEach(site -> site.host.switchOn());
    scenario.world.run(4 * SECOND);
    calls.await(calls.put(lost.getFirst(), "a", "meanwhile", ""));
    assertThat(call.isOver()).isFalse();

    assertThat(end(call).error()).contains("a quorum of its voters is up");
    assertThat(content("a")).containsKey("meanwhile");
    scenario.world.run(SECOND);
    assertThat(directory(lost.getFirst()).restores().pending()).isEmpty();
  }

  @Test
  void replicaThatAdvancesDuringTheCopyEndsTheRecovery() {
    place(3, 3);
    fill();
    var lost = lose(GROUP_A, 1);
    var call = beginSlowly(with(GROUP_A).getFirst(), 12 * SECOND);
    lost.forEach(site -> site.host.switchOn());
    scenario.world.run(4 * SECOND);
    calls.await(calls.put(lost.getFirst(), "a", "meanwhile", ""));
    lose(GROUP_A, 1);
    assertThat(call.isOver()).isFalse();

    assertThat(end(call).error()).contains("has applied further entries");
    recover("a");
    assertThat(content("a")).containsKey("meanwhile");
  }

  /// Two recoveries overlap. The late one has completed its copy, and only its last step is left.
  @Test
  void lateRecoveryDoesNotReplaceTheRecoveredGroup() {
    place(3, 3);
    lose(GROUP_A, 1);
    scenario.world.run(3 * SECOND);
    var at = running().getFirst();
    var begin =
        BeginRestoreRequest.newBuilder()
            .setGroup(CreateGroupRequest.newBuilder().setName("a"))
            .setReplace(true)
            .setRecoveredGroup(GROUP_A);
    int id =
        calls
            .await(
                calls.call(
                    at,
                    "default",
                    "quorate.v1.Groups/BeginRestore",
                    begin,
                    BeginRestoreResponse.parser()))
            .getId();
    var parts = new ArrayList<Bytes>();
    new PartWriter(PartWriter.Size.DEFAULT, parts::add)
        .finish(new LoadPart.End(new Meta.Revisions(1, -1), false));
    var load =
        ContinueRestoreRequest.newBuilder()
            .setId(id)
            .setPart(ByteString.copyFrom(parts.getFirst().asByteBuffer()));
    calls.await(
        calls.call(
            at, "default", "quorate.v1.Groups/ContinueRestore", load, RestoreResponse.parser()));
    recover("a");
    calls.await(calls.put(at, "a", "later", ""));

    var finish =
        calls.call(
            at,
            "default",
            "quorate.v1.Groups/FinishRestore",
            EndRestoreRequest.newBuilder().setId(id),
            RestoreResponse.parser());
    scenario.until("the call ends", finish::isOver);
    assertThat(finish.error()).contains("during this recovery");
    assertThat(content("a")).containsKey("later");
  }

  // Two-phase commits of version 0.9.0: `a` coordinates, and `b` takes part.

  /// A transaction that is prepared in `b`.
  private record Open(TransactionId id, long position) {}

  private Open prepare(GroupPart.Builder inB) {
    var id = newTransaction();
    var command =
        Command.of(
            TransactionCommands.PREPARE, Prepare.CODEC.encode(new Prepare(id, 0, part(inB))));
    var outcome = scenario.propose(with(GROUP_B).getFirst(), GROUP_B, command.encode());
    return new Open(id, ((Outcome.Done) outcome).position());
  }

  private Open prepare() {
    return prepare(writing("b", "both", ""));
  }

  private void decide(Open open) {
    decide(open, with(GROUP_A).getFirst());
  }

  private void decide(Open open, Site at) {
    var participants = List.of(new PreparedGroup(GROUP_B, open.position));
    var request =
        Decide.CODEC.encode(new Decide(GROUP_A, part(writing("a", "both", "")), participants));
    var command = new Command(TransactionCommands.DECIDE, open.id.session(), 1, 0, request);
    scenario.propose(at, GROUP_A, command.encode());
  }

  @Test
  void participantGetsTheDecisionOfALostCoordinator() {
    place(2, 2);
    decide(prepare());
    lose(GROUP_A, 1);
    recover("a");
    assertEnded(true);
  }

  @Test
  void forcedDeletionDeliversTheDecisionThatASurvivorKnows() {
    place(2, 2);
    decide(prepare());
    lose(GROUP_A, 1);

    assertThat(deleteByForce("a").isDone()).isTrue();

    assertThat(content("b")).containsKey("both");
  }

  @Test
  void forcedDeletionNeedsNoSurvivor() {
    place(2, 2);
    prepare();
    lose(GROUP_A, 0);

    assertThat(deleteByForce("a").isDone()).isTrue();

    assertThat(content("b")).doesNotContainKey("both");
  }

  @Test
  void forcedDeletionKeepsADecisionThatALostParticipantNeeds() {
    place(2, 2);
    decide(prepare());
    lose(GROUP_A, 1);
    lose(GROUP_B, 1);

    assertThat(deleteByForce("a").error()).contains("transactions that are not finished");

    assertThat(deleteByForce("b").isDone()).isTrue();
    assertThat(deleteByForce("a").isDone()).isTrue();
  }

  @Test
  void restoreInPlaceOfALostCoordinatorDeliversItsDecision() {
    place(2, 2);
    decide(prepare());
    lose(GROUP_A, 1);

    var upload =
        new GroupUpload(scenario.cluster, "a", () -> running().getFirst(), GroupUpload.STEPS);
    upload.begin("raft");
    scenario.until("the restore ends", upload::isOver);

    assertThat(upload.isRestored()).isTrue();
    assertThat(content("b")).containsKey("both");
  }

  @Test
  void cancelledRecoveryHasNoEffect() {
    place(2, 2);
    lose(GROUP_A, 1);
    scenario.world.run(3 * SECOND);
    var at = running().getFirst();
    var client =
        new SimulatedClient(scenario.world, scenario.cluster.root, new Draw(1), List.of(at.host));
    var task = client.core().begin(View.DEFAULT.within(SECOND));
    var request = of("a").build();
    // The request arrives only when the client has given up, and is followed by its cancellation.
    client
        .network()
        .tap(
            new ClientNetwork.Tap() {
              @Override
              public void onRequest(Object sent, Rpc.Metadata metadata) {
                if (sent.equals(request)) {
                  client.network().silence(at.host, Fault.Way.IN, 2 * SECOND);
                }
              }
            });

    var call = AdminSessions.ofCluster(task).change(task, GroupsGrpc.getRecoverMethod(), request);
    scenario.until("the call fails", call::hasEnded);
    scenario.world.run(20 * SECOND);

    assertThat(directory(at).numberOf("a")).hasValue(GROUP_A);
  }

  @Test
  void participantDropsWhatALostCoordinatorNeverDecided() {
    place(2, 2);
    prepare();
    lose(GROUP_A, 1);
    recover("a");
    assertEnded(false);
  }

  /// The survivor has a transaction's commit decision in a log entry that may be undecided. If the
  /// lost quorum returned, it could replace that decision with an abort.
  @Test
  void participantNeverGetsADecisionThatMayBeUndecided() {
    place(2, 2);
    followerWithAnUnappliedEntry(leader -> decide(prepare(), leader));
    recover("a");
    assertEnded(false);
  }

  @Test
  void lostParticipantCommitsWhatItsCoordinatorDecided() {
    place(2, 2);
    calls.await(calls.put(scenario.site(1), "b", "changed", "old"));
    calls.await(calls.put(scenario.site(1), "b", "deleted", ""));
    long created = requireNonNull(content("b").get("changed")).getCreateRevision();
    var delete =
        RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key("deleted")));
    var open =
        prepare(writing("b", "both", "").addWrites(putOp("changed", "new")).addWrites(delete));
    lose(GROUP_B, 1);
    decide(open);

    var done = recover("b");
    assertThat(done.getRevision()).isGreaterThan(FLOOR);
    assertThat(content("b"))
        .doesNotContainKey("deleted")
        .containsEntry(
            "changed",
            KeyValue.newBuilder()
                .setKey(key("changed"))
                .setValue(key("new"))
                .setCreateRevision(created)
                .setModRevision(done.getRevision())
                .setVersion(2)
                .build());
    assertEnded(true);
  }

  @Test
  void lostParticipantDropsWhatItsCoordinatorNeverDecided() {
    place(2, 2);
    var open = prepare();
    lose(GROUP_B, 1);
    recover("b");
    decide(open);
    assertEnded(false);
  }

  @Test
  void bothGroupsOfATransactionAreRecoveredInTurn() {
    place(2, 2);
    decide(prepare());
    lose(GROUP_A, 1);
    lose(GROUP_B, 1);
    assertThat(recover(running().getFirst(), of("a")).error()).contains("recover group b first");
    recover("b");
    recover("a");
    assertEnded(true);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void trialOfTheSeedsPasses(long seed) {
    place(3, 3);

    new RecoveryTrial(scenario.cluster, new Draw(seed), false).run();

    assertThat(scenario.world.coverage().counts()).containsKey("group recovered");
  }

  @Test
  void recoveredGroupKeepsItsLocalReads() {
    place(3, 3);
    calls.await(
        calls.switchGroup(
            scenario.site(1), ChangeScenario.switching("a", "").setLocalReadsMillis(120)));
    calls.await(calls.put(scenario.site(1), "a", "delayed", ""));
    lose(GROUP_A, 1);
    recover("a");

    scenario.until(
        "it has the delay",
        () -> scenario.cluster.checker.era(RECOVERED).options().localReadsMillis() == 120);
    assertThat(content("a")).containsKey("delayed");
  }
}
