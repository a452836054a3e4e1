package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.quorate.ClientLoad;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.TopRequest;
import io.quorate.api.quorate.TopResponse;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.zookeeper.TreeClient;
import io.quorate.simulation.zookeeper.TreeHistory;
import io.quorate.simulation.zookeeper.TreeRequest;
import io.quorate.simulation.zookeeper.TreeWorkload;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Identity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Rate limits and `Groups/Top`. The group `plain` and the tree are each on one of three nodes.
class TrafficTest {
  private static final String PLAIN = "plain";
  private static final String REFUSED = "etcdserver: too many requests";
  private static final String FLOODER = "10.0.0.1";
  private static final RangeRequest GET =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/pods/a")).build();

  private final ChangeScenario scenario = new ChangeScenario(3, Raft.PROTOCOL);
  private final TreeHistory history = new TreeHistory(scenario.world.coverage(), true);
  private final Site serving;
  private final Site forwarding;

  TrafficTest() {
    var groups = new LinkedHashMap<String, String>();
    List.of("default", TreeWorkload.GROUP, PLAIN).forEach(name -> groups.put(name, "raft"));
    scenario.cluster.found(groups, Map.of(TreeWorkload.GROUP, 1, PLAIN, 1));
    TreeWorkload.follow(scenario.cluster, history);
    scenario.world.run(3 * SECOND);
    serving = scenario.with(3).getFirst();
    forwarding = scenario.without(3).getFirst();
  }

  private void limit(String group, GroupSettings.Builder settings) {
    scenario.calls.await(scenario.calls.configure(serving, group, settings));
  }

  private static GroupSettings.Builder calls(int perSecond) {
    return GroupSettings.newBuilder().setMaxCalls(perSecond);
  }

  /// @return gets "ok" or the error of each call that ends
  private List<String> send(
      int count, Site at, String group, String address, String method, Message request) {
    var outcomes = new ArrayList<String>();
    var metadata = Rpc.Metadata.NONE.in(group).with(new Credentials(null, null, address));
    for (int i = 0; i < count; i++) {
      var reply = Rpc.Reply.of(_ -> outcomes.add("ok"), why -> outcomes.add(why.text()));
      scenario.cluster.caller.call(at.host, method, metadata, request, reply);
    }
    return outcomes;
  }

  private List<String> get(int count, Site at, String group, String address) {
    return send(count, at, group, address, "etcdserverpb.KV/Range", GET);
  }

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static int served(List<String> outcomes) {
    return Collections.frequency(outcomes, "ok");
  }

  @Test
  void forwardedLoadWaitsForRoom() {
    var accounts = scenario.cluster.machines.accounts(forwarding.host);
    scenario.world.network().narrow(forwarding.host.id(), serving.host.id(), 10_000_000);

    var outcomes = send(30, forwarding, PLAIN, FLOODER, "etcdserverpb.KV/Put", put("k", 100_000));
    scenario.world.run(MILLISECOND);
    assertThat(accounts.waitingCalls()).isPositive();
    scenario.world.run(5 * SECOND);

    assertThat(outcomes).hasSize(30).containsOnly("ok");
  }

  @Test
  void forwardedCallWaitsOnlyForHalfOfItsTime() {
    limit(PLAIN, calls(1));
    get(20, serving, PLAIN, FLOODER);
    var errors = new ArrayList<String>();
    var reply =
        new Rpc.Reply() {
          @Override
          public Charge charge() {
            var charge =
                scenario.cluster.machines.accounts(forwarding.host).openAlone(FLOODER, () -> {}, 0);
            charge.setTimeout(200 * MILLISECOND);
            return charge;
          }

          @Override
          public void metadata(String key, String value) {}

          @Override
          public void complete(Bytes response) {}

          @Override
          public void fail(RpcError why) {
            errors.add(why.text());
          }
        };
    var range =
        scenario.cluster.machines.services(forwarding.host).unary().get("etcdserverpb.KV/Range");
    forwarding.host.onLoop(() ->
        requireNonNull(range)
            .call(Rpc.Metadata.NONE.in(PLAIN), Bytes.of(GET.toByteArray()), reply));
    scenario.world.run(150 * MILLISECOND);

    assertThat(errors).containsExactly(REFUSED);
  }

  @Test
  void forwardedCallsCountOnceAndWaitASecondAndOtherCallersGetTheirTurn() {
    limit(PLAIN, calls(20));
    var flood = get(200, forwarding, PLAIN, FLOODER);
    var ofDefault = get(200, serving, "default", FLOODER);
    scenario.world.run(500 * MILLISECOND);
    var modest = get(2, serving, PLAIN, "10.0.0.2");
    scenario.world.run(400 * MILLISECOND);
    assertThat(flood).containsOnly("ok");
    assertThat(modest).containsExactly("ok", "ok");

    scenario.world.run(500 * MILLISECOND);
    assertThat(flood).hasSize(200).containsOnly("ok", REFUSED);
    assertThat(served(flood)).isBetween(35, 42);
    assertThat(served(ofDefault)).isEqualTo(200);
  }

  @Test
  void limitOfDefaultSurvivesARestartAndCanBeLiftedDuringAFlood() {
    limit("default", calls(1));
    scenario.restart(serving);
    scenario.world.run(5 * SECOND);
    var flood = get(50, serving, "default", FLOODER);
    scenario.world.run(100 * MILLISECOND);
    assertThat(flood).hasSize(1);

    limit("default", calls(0));
    scenario.world.run(SECOND);
    assertThat(served(flood)).isEqualTo(50);
  }

  @Test
  void writtenBytesAreLimitedAlsoInTransactionsWhileReadsPass() {
    limit(PLAIN, GroupSettings.newBuilder().setMaxWriteBytes(1_000));
    limit(PLAIN, calls(1_000));
    var large = send(2, serving, PLAIN, FLOODER, "etcdserverpb.KV/Put", put("k", 10_000));
    scenario.world.run(200 * MILLISECOND);
    var part =
        GroupPart.newBuilder()
            .setGroup(PLAIN)
            .addWrites(RequestOp.newBuilder().setRequestPut(put("t", 1)));
    var commit =
        send(
            1,
            forwarding,
            "default",
            "",
            "quorate.v1.Transactions/Commit",
            CommitRequest.newBuilder().addParts(part).build());
    var reads = get(5, serving, PLAIN, FLOODER);
    scenario.world.run(2 * SECOND);

    assertThat(large).containsExactly("ok", REFUSED);
    assertThat(commit).containsExactly(REFUSED);
    assertThat(served(reads)).isEqualTo(5);
  }

  private TreeClient connect() {
    var client =
        new TreeClient(
            scenario.cluster, new Draw(1), history, () -> scenario.with(2).getFirst().host);
    scenario.until("it has a session", client::isConnected);
    return client;
  }

  /// Under the rate limit, each write waits longer than the session's timeout, while the other
  /// writes fill the connection's inbox.
  @Test
  void requestsOfATreeWaitAndKeepTheirSession() {
    var client = connect();
    long session = client.session();
    limit(TreeWorkload.GROUP, GroupSettings.newBuilder().setMaxWriteBytes(3_000));
    for (int i = 0; i < 5; i++) {
      client.send(new TreeRequest.Create("/n" + i, "x".repeat(60_000), 0));
    }
    scenario.world.run(50 * SECOND);
    assertThat(client.answered()).isEqualTo(3);

    scenario.world.run(35 * SECOND);
    assertThat(client.answered()).isEqualTo(5);
    assertThat(client.session()).isEqualTo(session);
  }

  private List<Object> top(String address) {
    var answers = new ArrayList<Object>();
    var metadata = Rpc.Metadata.NONE.with(new Credentials(null, null, address));
    var reply = Rpc.Reply.of(answers::add, why -> answers.add(why.text()));
    scenario.cluster.caller.call(
        serving.host, "quorate.v1.Groups/Top", metadata, TopRequest.getDefaultInstance(), reply);
    scenario.world.run(200 * MILLISECOND);
    return answers;
  }

  private TopResponse await(List<Object> top) throws Exception {
    scenario.until("top is answered", () -> !top.isEmpty());
    return TopResponse.parseFrom(((Bytes) top.getFirst()).asByteBuffer());
  }

  @Test
  void topSumsAllNodesAndCountsAForwardedCallOnce() throws Exception {
    var client = connect();
    get(100, serving, PLAIN, "10.0.0.7");
    scenario.world.run(SECOND);
    var top = top("");
    get(30, forwarding, PLAIN, FLOODER);
    get(10, serving, PLAIN, FLOODER);
    List.of("users/17/name", "key-17", "/a/b/c/d")
        .forEach(key -> send(1, serving, PLAIN, "10.0.0.2", "etcdserverpb.KV/Put", put(key, 1)));
    client.send(new TreeRequest.Create("/app", "", 0));
    var load = await(top);

    assertThat(load.getMissingNodesList()).isEmpty();
    assertThat(load.getGroups(0).getCalls()).isEqualTo(43);
    assertThat(load.getAddressesList())
        .filteredOn(each -> each.getGroup().equals(PLAIN))
        .extracting(each -> each.getName().toStringUtf8(), ClientLoad::getCalls)
        .containsExactly(tuple(FLOODER, 40L), tuple("10.0.0.2", 3L));
    assertThat(load.getPrefixesList())
        .extracting(each -> each.getName().toStringUtf8())
        .startsWith("/pods/")
        .containsExactlyInAnyOrder("/pods/", "users/", "key-", "/a/b/", "/app");
  }

  @Test
  void topBoundsItsTableAndNamesASilentNode() throws Exception {
    scenario.cut(forwarding, serving);
    var top = top("");
    for (int i = 0; i < 700; i++) {
      var request = GET.toBuilder().setKey(ByteString.copyFromUtf8("a" + i + "/")).build();
      send(1, serving, PLAIN, FLOODER, "etcdserverpb.KV/Range", request);
    }
    var load = await(top);

    assertThat(load.getPrefixesCount()).isEqualTo(50);
    assertThat(load.getPrefixes(0).getName().toStringUtf8()).isEqualTo("(others)");
    assertThat(load.getMissingNodesCount()).isOne();
  }

  @Test
  void strangerLearnsNoPrefixesOfAProtectedTree() {
    var client = connect();
    var top = top(FLOODER);
    var acl = new Acl(List.of(new Acl.Entry(Acl.ALL - Acl.ADMIN, Identity.ANYONE)));
    client.send(new TreeRequest.Create("/secret", "", 0, acl));
    scenario.until("top is answered", () -> !top.isEmpty());

    assertThat(top.getFirst()).asString().contains("could bypass the ACLs");
  }
}
