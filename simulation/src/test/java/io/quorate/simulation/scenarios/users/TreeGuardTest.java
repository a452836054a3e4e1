package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.CompactionRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.RecoverGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.zookeeper.TreeClient;
import io.quorate.simulation.zookeeper.TreeHistory;
import io.quorate.simulation.zookeeper.TreeRequest;
import io.quorate.simulation.zookeeper.TreeWorkload;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Identity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Authentication is off. The tree is on one of three nodes, and so is a plain group.
class TreeGuardTest {
  private static final int TREE = 2;
  private static final String NAME = TreeWorkload.GROUP;
  private static final String SECRET = "the secret";
  private static final String DENIAL = "could bypass the ACLs";
  private static final Credentials STRANGER = new Credentials(null, null, "10.0.0.9");
  private static final ByteString PATH = ByteString.copyFromUtf8("/own");
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(PATH).build();
  private static final Empty NOTHING = Empty.getDefaultInstance();

  private final ChangeScenario scenario = new ChangeScenario(3, Raft.PROTOCOL);
  private final Site withTree;
  private final Site elsewhere;
  private final TreeClient owner;

  TreeGuardTest() {
    var groups = new LinkedHashMap<String, String>();
    List.of("default", NAME, "plain").forEach(name -> groups.put(name, "raft"));
    scenario.cluster.found(groups, Map.of(NAME, 1, "plain", 1));
    var history = new TreeHistory(scenario.world.coverage(), true);
    TreeWorkload.follow(scenario.cluster, history);
    withTree = scenario.with(TREE).getFirst();
    elsewhere = scenario.without(TREE).getFirst();
    owner = new TreeClient(scenario.cluster, new Draw(1), history, () -> withTree.host);
    scenario.until("it has a session", owner::isConnected);
    write(new TreeRequest.Create("/open", "", 0));
  }

  private void write(TreeRequest request) {
    owner.send(request);
    scenario.until("it is answered", owner::isIdle);
  }

  private void protect() {
    var acl = new Acl(List.of(new Acl.Entry(Acl.ALL - Acl.ADMIN, Identity.ANYONE)));
    write(new TreeRequest.Create("/own", SECRET, 0, acl));
  }

  /// Collects the responses and the error of a call as text.
  private static final class Seen implements Rpc.Reply, StreamRpc.Responses {
    final StringBuilder text = new StringBuilder();

    @Override
    public void complete(Bytes response) {
      text.append("answer ").append(response.toUtf8());
    }

    @Override
    public void send(Bytes response) {
      complete(response);
    }

    @Override
    public void fail(RpcError why) {
      text.append(why.text());
    }

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void complete() {}
  }

  private StringBuilder call(Site at, Credentials by, String method, Message request) {
    var seen = new Seen();
    var metadata = Rpc.Metadata.NONE.in(NAME).with(by);
    if (scenario.cluster.machines.services(at.host).unary().containsKey(method)) {
      scenario.cluster.caller.call(at.host, method, metadata, request, seen);
    } else {
      scenario.cluster.caller.open(at.host, method, metadata, request, () -> seen, _ -> {});
    }
    scenario.until(method + " is answered", () -> !seen.text.isEmpty());
    return seen.text;
  }

  private StringBuilder get(Site at, Credentials by) {
    return call(at, by, "etcdserverpb.KV/Range", GET);
  }

  private static Message watch() {
    var create = WatchCreateRequest.newBuilder().setKey(PATH).setStartRevision(1);
    return WatchRequest.newBuilder().setCreateRequest(create).build();
  }

  private static Map<String, Message> ways() {
    var all = new LinkedHashMap<String, Message>();
    all.put("etcdserverpb.KV/Range", GET);
    all.put("etcdserverpb.KV/RangeStream", GET);
    all.put("quorate.v1.EtcdMove/Range", GET);
    all.put(
        "etcdserverpb.KV/Txn",
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(GET)).build());
    all.put("etcdserverpb.Watch/Watch", watch());
    all.put("etcdserverpb.Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(1).build());
    all.put("etcdserverpb.Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").build());
    all.put("quorate.v1.Backups/ReadLog", ReadLogRequest.newBuilder().setGroup(TREE).build());
    all.put(
        "quorate.v1.Groups/Delete",
        DeleteGroupRequest.newBuilder().setName(NAME).setForce(true).build());
    all.put("quorate.v1.Groups/Recover", RecoverGroupRequest.newBuilder().setName(NAME).build());
    all.put(
        "quorate.v1.Groups/Configure", ConfigureGroupRequest.newBuilder().setName(NAME).build());
    all.put(
        "quorate.v1.Groups/BeginRestore",
        BeginRestoreRequest.newBuilder()
            .setGroup(CreateGroupRequest.newBuilder().setName(NAME))
            .setReplace(true)
            .build());
    List.of(
            "etcdserverpb.Maintenance/Snapshot",
            "etcdserverpb.Lease/LeaseLeases",
            "etcdserverpb.Auth/AuthEnable",
            "etcdserverpb.Cluster/MemberAdd",
            "quorate.v1.Members/Replace",
            "quorate.v1.Inspect/Prefixes",
            "quorate.v1.Backups/Save")
        .forEach(method -> all.put(method, NOTHING));
    return all;
  }

  @Test
  void strangerFindsNoWayToAProtectedTree() {
    protect();
    for (var at : List.of(withTree, elsewhere)) {
      ways()
          .forEach((method, request) ->
              assertThat(call(at, STRANGER, method, request))
                  .as(method)
                  .contains(DENIAL)
                  .doesNotContain("answer"));
    }
    assertThat(call(withTree, STRANGER, "etcdserverpb.Maintenance/HashKV", NOTHING))
        .contains(DENIAL);
    for (var harmless : List.of("Groups/List", "Members/Changes", "Inspect/Status")) {
      assertThat(call(withTree, STRANGER, "quorate.v1." + harmless, NOTHING)).startsWith("answer");
    }
    var plain = DeleteGroupRequest.newBuilder().setName("plain").build();
    assertThat(call(withTree, STRANGER, "quorate.v1.Groups/Delete", plain)).startsWith("answer");
  }

  @Test
  void statusNamesNoZnodeToAStranger() {
    var served = scenario.cluster.machines.wiring(withTree.host).registry().numbered(TREE);
    requireNonNull(served).warnRootOf(() -> List.of("/own is large"));
    var status = "quorate.v1.Inspect/Status";
    assertThat(call(withTree, Credentials.NONE, status, NOTHING)).contains("/own");
    assertThat(call(withTree, STRANGER, status, NOTHING)).doesNotContain("/own");
  }

  @Test
  void trustedCallerReadsItAtEachNode() {
    protect();
    var local = new Credentials(null, null, "127.0.0.1");
    var certified = new Credentials(null, "ann", "10.0.0.9");
    for (var by : List.of(local, certified, STRANGER.vouchedFor())) {
      assertThat(get(withTree, by)).contains(SECRET);
      assertThat(get(elsewhere, by)).contains(SECRET);
    }
  }

  @Test
  void treeIsOpenUntilItsFirstAclEndsTheStreamsOfStrangers() {
    for (var method : List.of("etcdserverpb.Maintenance/Snapshot", "quorate.v1.Backups/Save")) {
      assertThat(call(elsewhere, STRANGER, method, NOTHING)).startsWith("answer");
    }
    var watches =
        List.of(withTree, elsewhere).stream()
            .map(at -> call(at, STRANGER, "etcdserverpb.Watch/Watch", watch()))
            .toList();
    protect();
    scenario.world.run(SECOND);
    assertThat(watches)
        .allSatisfy(
            seen -> assertThat(seen).startsWith("answer").contains(DENIAL).doesNotContain(SECRET));
  }

  @Test
  void historyStaysProtectedAfterARestart() {
    protect();
    write(new TreeRequest.Delete("/own"));
    owner.disconnect();
    var store = scenario.cluster.machines.of(withTree.host, TREE);
    withTree.host.onLoop(() -> store.makeDurable(() -> {}));
    scenario.world.run(SECOND);
    scenario.restart(withTree);
    scenario.world.run(3 * SECOND);
    assertThat(get(withTree, STRANGER)).contains(DENIAL);
  }

  /// The journal still has the secret, although no key and no history has it.
  @Test
  void journalStaysProtectedAfterACompactionAndARestart() {
    protect();
    write(new TreeRequest.Delete("/own"));
    write(new TreeRequest.Create("/later", "", 0));
    owner.disconnect();
    var store = scenario.cluster.machines.of(withTree.host, TREE);
    var compaction = CompactionRequest.newBuilder().setRevision(store.revision()).setPhysical(true);
    assertThat(call(withTree, Credentials.NONE, "etcdserverpb.KV/Compact", compaction.build()))
        .startsWith("answer");
    withTree.host.onLoop(() -> store.makeDurable(() -> {}));
    scenario.world.run(SECOND);
    scenario.restart(withTree);
    scenario.world.run(3 * SECOND);

    var read = ReadLogRequest.newBuilder().setGroup(TREE).setAfter(1).setMaxBytes(1 << 20).build();
    for (var at : List.of(withTree, elsewhere)) {
      assertThat(call(at, STRANGER, "quorate.v1.Backups/ReadLog", read))
          .doesNotContain(SECRET)
          .contains(DENIAL);
    }
  }

  @Test
  void treeWithoutAReachableReplicaCountsAsProtected() {
    withTree.host.crash(SimulatedDisk.Loss.NOTHING);
    scenario.world.run(3 * SECOND);
    assertThat(call(elsewhere, STRANGER, "etcdserverpb.Auth/AuthEnable", NOTHING)).contains(DENIAL);
  }
}
