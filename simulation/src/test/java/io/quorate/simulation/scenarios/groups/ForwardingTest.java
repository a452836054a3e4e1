package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.quorate.api.HashKVRequest;
import io.quorate.api.HashKVResponse;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.errors.Code;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.SessionId;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.workloads.ServedCall;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A node that has joined serves the group `a` before it has a replica of it.
class ForwardingTest {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final Rpc.Metadata IN_A = Rpc.Metadata.NONE.in("a");

  private final ChangeScenario scenario = ChangeScenario.of(3, Raft.PROTOCOL);
  private final List<Site> founders = List.of(scenario.site(1), scenario.site(2), scenario.site(3));
  private final Site joined = scenario.site(4);

  @BeforeEach
  void joinWithoutAReplica() {
    scenario.calls.await(scenario.calls.add(scenario.site(1), joined, false));
    founders.forEach(site -> scenario.withhold(site, GROUP_A));
    scenario.join(joined);
    scenario.until("it votes in `b`", () -> scenario.voters(GROUP_B).size() == 4);
    scenario.world.run(SECOND);
    joined.host.hangStorage(60 * SECOND); // so that it installs no further image
    founders.forEach(scenario::restart);
    scenario.world.run(5 * SECOND);
  }

  private void assertStillWithoutAReplica() {
    assertThat(scenario.group(joined, GROUP_A).replica().hasBegun()).isFalse();
  }

  private <T> T call(Site at, String method, Message.Builder request, Parser<T> parser) {
    return scenario.calls.await(scenario.calls.call(at, "a", method, request, parser));
  }

  private long grant(long id, long ttl) {
    var request = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl);
    return call(joined, "etcdserverpb.Lease/LeaseGrant", request, LeaseGrantResponse.parser())
        .getID();
  }

  private List<KeyValue> content() {
    return scenario.calls.await(scenario.calls.readAll(scenario.site(1), "a")).getKvsList();
  }

  /// Returns the founder that serves the forwarded calls. It makes two calls, because the first may
  /// only serve to find the leader.
  private Site server() {
    scenario.calls.await(scenario.calls.put(joined, "a", "probe", ""));
    var put = scenario.calls.await(scenario.calls.put(joined, "a", "probe", ""));
    return requireNonNull(scenario.cluster.siteOf(put.getHeader().getMemberId()));
  }

  private static <T> T parse(Parser<T> parser, Bytes bytes) {
    try {
      return parser.parseFrom(bytes.asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private final class Stream implements StreamRpc.Responses {
    final List<Bytes> responses = new ArrayList<>();
    StreamRpc.@Nullable Requests requests;
    @Nullable RpcError end;
    boolean reads = true;

    Stream(String method, Message.Builder first) {
      scenario.cluster.caller.open(
          joined.host, method, IN_A, first.build(), () -> this, opened -> requests = opened);
      scenario.until("the stream answers", () -> !responses.isEmpty());
    }

    void request(Message.Builder request) {
      joined.host.onLoop(
          () -> requireNonNull(requests).onRequest(Bytes.of(request.build().toByteArray())));
    }

    List<String> eventKeys() {
      return responses.stream()
          .flatMap(each -> parse(WatchResponse.parser(), each).getEventsList().stream())
          .map(event -> event.getKv().getKey().toStringUtf8())
          .toList();
    }

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return reads;
    }

    @Override
    public void send(Bytes response) {
      responses.add(response);
    }

    @Override
    public void complete() {
      end = new RpcError(Code.OK, "");
    }

    @Override
    public void fail(RpcError why) {
      end = why;
    }
  }

  private Stream watchAll() {
    var create = WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
    return new Stream(
        "etcdserverpb.Watch/Watch", WatchRequest.newBuilder().setCreateRequest(create));
  }

  @Test
  void eachPutTakesEffectOnceOnABadNetwork() {
    var watch = watchAll();
    var heal =
        scenario
            .world
            .network()
            .begin(new SimulatedNetwork.Conditions(MILLISECOND, 0.1, 0.5, SECOND, 0));
    var keys = IntStream.range(0, 50).mapToObj(number -> "put" + number).toList();
    keys.forEach(key -> scenario.calls.await(scenario.calls.put(joined, "a", key, "")));
    heal.run();
    scenario.world.run(2 * SECOND);

    assertThat(scenario.keys(joined, "a")).containsAll(keys);
    assertThat(content()).extracting(KeyValue::getVersion).containsOnly(1L);
    assertThat(watch.eventKeys()).isEqualTo(keys);
    assertStillWithoutAReplica();
  }

  @Test
  void putWhoseAnswerIsLostGoesToNoOtherNode() {
    var server = server();
    scenario.lead(server, GROUP_A);
    AdminCall<?> put = scenario.calls.put(joined, "a", "once", "");
    var store = requireNonNull(scenario.cluster.machines.all(server.host).get(GROUP_A));
    long before = store.revision();
    long last = scenario.group(server, GROUP_A).replica().status().last();
    scenario.until(
        "the put is proposed",
        () -> scenario.group(server, GROUP_A).replica().status().last() > last);
    scenario.cut(server, joined);
    scenario.until("the call ends", put::isOver);
    scenario.world.run(2 * SECOND);

    assertThat(put.error()).isEqualTo(RpcError.of(CallFailure.UNKNOWN_DISCONNECTED).text());
    assertThat(store.revision()).isEqualTo(before + 1);
  }

  @Test
  void streamEndsWithItsServerAndTheNextCallGoesElsewhere() {
    var server = server();
    var watch = watchAll();
    server.host.crash(SimulatedDisk.Loss.NOTHING);
    scenario.until("the watch ends", () -> watch.end != null);
    assertThat(requireNonNull(watch.end).code()).isEqualTo(Code.UNAVAILABLE);

    scenario.world.run(3 * SECOND);
    assertThat(server()).isNotIn(server, joined);
  }

  @Test
  void slowWatcherHoldsItsServerBackAndMissesNothing() {
    var server = server();
    var watch = watchAll();
    watch.reads = false;
    var value = "x".repeat(20_000);
    var keys = IntStream.range(0, 60).mapToObj(number -> "large" + number).toList();
    keys.forEach(
        key -> scenario.calls.await(scenario.calls.put(scenario.site(1), "a", key, value)));
    scenario.world.run(SECOND);
    assertThat(watch.eventKeys()).isEmpty();
    assertThat(scenario.cluster.machines.accounts(server.host).unreadBytes())
        .isBetween(20_000L, 300_000L);

    watch.reads = true;
    joined.host.onLoop(() -> requireNonNull(watch.requests).onReady());
    scenario.world.run(3 * SECOND);
    assertThat(watch.eventKeys()).isEqualTo(keys);
    assertStillWithoutAReplica();
  }

  @Test
  void leaseLastsOnlyWhileItsClientRenewsIt() {
    var put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("leased")).setLease(grant(7, 3));
    call(joined, "etcdserverpb.KV/Put", put, PutResponse.parser());
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(7);
    var stream = new Stream("etcdserverpb.Lease/LeaseKeepAlive", renewal);
    for (int second = 0; second < 8; second++) {
      stream.request(renewal);
      scenario.world.run(SECOND);
    }
    assertThat(stream.responses).hasSize(9);
    assertThat(scenario.keys(joined, "a")).contains("leased");

    scenario.world.run(5 * SECOND);
    assertThat(scenario.keys(joined, "a")).doesNotContain("leased");
    joined.host.onLoop(() -> requireNonNull(stream.requests).onEnd());
    scenario.world.run(SECOND);
    assertThat(stream.end).isEqualTo(new RpcError(Code.OK, ""));
    assertStillWithoutAReplica();
  }

  /// The first caller holds the lock, and the second waits.
  private ServedCall awaitLock() {
    var lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock"));
    call(joined, "v3lockpb.Lock/Lock", lock.setLease(grant(1, 600)), LockResponse.parser());
    var waiting = new ServedCall("v3lockpb.Lock/Lock", IN_A, _ -> {}, _ -> {});
    var request = Bytes.of(lock.setLease(grant(2, 600)).build().toByteArray());
    joined.host.onLoop(
        () -> waiting.onRequest(scenario.cluster.machines.services(joined.host), request));
    scenario.world.run(10 * SECOND);
    assertThat(content()).extracting(KeyValue::getLease).contains(1L, 2L);
    return waiting;
  }

  @Test
  void cancelledWaiterLeavesTheQueueOfItsLock() {
    var waiting = awaitLock();
    joined.host.onLoop(waiting::onCancel);
    scenario.world.run(SECOND);
    assertThat(content()).extracting(KeyValue::getLease).contains(1L).doesNotContain(2L);
    assertStillWithoutAReplica();
  }

  @Test
  void waiterLeavesTheQueueWhenItsNodeHangs() {
    awaitLock();
    joined.host.pause(20 * SECOND);
    scenario.world.run(6 * SECOND);
    assertThat(content()).extracting(KeyValue::getLease).contains(1L).doesNotContain(2L);
  }

  @Test
  void repeatedTransactionAcrossGroupsTakesEffectOnce() {
    var open = OpenSessionRequest.newBuilder().setLeaseId(grant(1, 600));
    var session = call(joined, "quorate.v1.Sessions/Open", open, OpenSessionResponse.parser());
    var sequence = new SessionId.Sequence(SessionId.parse(session.getSession()), 1, 0);
    var commit =
        CommitRequest.newBuilder()
            .addParts(TransactionScenario.writing("a", "both", ""))
            .addParts(TransactionScenario.writing("b", "both", ""))
            .build();
    var answers = new ArrayList<CommitResponse>();
    for (int attempt = 0; attempt < 2; attempt++) {
      scenario.cluster.caller.call(
          joined.host,
          "quorate.v1.Transactions/Commit",
          new Rpc.Metadata(false, null, sequence, null),
          commit,
          Rpc.Reply.of(bytes -> answers.add(parse(CommitResponse.parser(), bytes)), _ -> {}));
      scenario.world.run(SECOND);
    }

    assertThat(answers).extracting(CommitResponse::getCommitted).containsExactly(true, true);
    assertThat(content()).extracting(KeyValue::getVersion).containsOnly(1L);
    assertThat(scenario.keys(scenario.site(1), "b")).contains("both");
    assertStillWithoutAReplica();
  }

  @Test
  void callsAboutTheReplicaStayLocal() {
    var hash = HashKVRequest.newBuilder();
    var call =
        scenario.calls.call(
            joined, "a", "etcdserverpb.Maintenance/HashKV", hash, HashKVResponse.parser());
    scenario.until("the call ends", call::isOver);
    assertThat(call.error()).isEqualTo(RpcError.of(CallFailure.NO_REPLICA).text());
  }

  @Test
  void nodeServesTheGroupItselfOnceItHasTheReplica() {
    assertThat(server()).isIn(founders);
    scenario.world.run(60 * SECOND);
    scenario.verify();
    assertThat(server()).isEqualTo(joined);
  }

  @Test
  void groupIsDeletedThroughTheNode() {
    scenario.cluster.checker.allowDeletions(GROUP_A);
    scenario.calls.await(scenario.calls.delete(joined, "a", false));
    scenario.world.run(SECOND); // a replica that is still running would fail the put as it stops
    var put = scenario.calls.put(joined, "a", "late", "");
    scenario.until("the call ends", put::isOver);
    assertThat(put.error()).contains("there is no group \"a\"");
  }
}
