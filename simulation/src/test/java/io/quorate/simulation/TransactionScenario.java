package io.quorate.simulation;

import static io.quorate.simulation.Scenario.MILLISECOND;
import static io.quorate.simulation.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.ListTransactionsRequest;
import io.quorate.api.quorate.ListTransactionsResponse;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SeenRange;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/// Three nodes with the groups `a` (Multi-Paxos), `b` (Zab) and `default` (Raft), and the calls
/// that tests of transactions need.
abstract class TransactionScenario {
  /// Group numbers.
  static final int PAXOS = 2;

  static final int ZAB = 3;

  final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  final World world = scenario.world;
  SessionId session = new SessionId(0, 0, 0);
  long number;
  private long lastLease;

  @BeforeEach
  void begin() {
    scenario.begin();
    scenario.serve();
    world.run(SECOND); // until all nodes support groups
    create("a", "paxos");
    create("b", "zab");
    world.run(SECOND);
    session = openSession("a");
  }

  static Rpc.Metadata in(String group) {
    return new Rpc.Metadata(false, null, null, group);
  }

  <T> T done(PendingCall<T> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    return call.response();
  }

  <T> PendingCall<T> call(
      int node, String method, Rpc.Metadata metadata, MessageLite request, Parser<T> parser) {
    return PendingCall.of(scenario, world.host(node), method, metadata, request, parser);
  }

  void create(String name, String protocol) {
    var request = CreateGroupRequest.newBuilder().setName(name).setProtocol(protocol).build();
    done(
        call(
            0,
            "quorate.v1.Groups/Create",
            Rpc.Metadata.NONE,
            request,
            CreateGroupResponse.parser()));
  }

  PendingCall<DeleteGroupResponse> delete(String name) {
    return call(
        1,
        "quorate.v1.Groups/Delete",
        Rpc.Metadata.NONE,
        DeleteGroupRequest.newBuilder().setName(name).build(),
        DeleteGroupResponse.parser());
  }

  long grant(String group, long ttlSeconds) {
    var grant = LeaseGrantRequest.newBuilder().setID(++lastLease).setTTL(ttlSeconds).build();
    return done(call(
            0, "etcdserverpb.Lease/LeaseGrant", in(group), grant, LeaseGrantResponse.parser()))
        .getID();
  }

  SessionId openSession(String group) {
    var open = OpenSessionRequest.newBuilder().setLeaseId(grant(group, 600)).build();
    var opened = call(0, "quorate.v1.Sessions/Open", in(group), open, OpenSessionResponse.parser());
    return SessionId.parse(done(opened).getSession());
  }

  static ByteString key(String key) {
    return ByteString.copyFromUtf8(key);
  }

  static RequestOp putOp(String key, String value) {
    var put = PutRequest.newBuilder().setKey(key(key)).setValue(key(value));
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  PendingCall<PutResponse> put(int node, String group, String key, String value) {
    var request = PutRequest.newBuilder().setKey(key(key)).setValue(key(value)).build();
    return call(node, "etcdserverpb.KV/Put", in(group), request, PutResponse.parser());
  }

  PendingCall<RangeResponse> read(int node, String key, Rpc.Metadata metadata) {
    var request = RangeRequest.newBuilder().setKey(key(key)).build();
    return call(node, "etcdserverpb.KV/Range", metadata, request, RangeResponse.parser());
  }

  String get(int node, String group, String key) {
    return text(done(read(node, key, in(group))));
  }

  static String text(RangeResponse found) {
    return found.getCount() == 0 ? "" : found.getKvs(0).getValue().toStringUtf8();
  }

  GroupPart.Builder reading(String group, String key) {
    var found = done(read(0, key, in(group)));
    return GroupPart.newBuilder()
        .setGroup(group)
        .addReads(
            SeenRange.newBuilder()
                .setKey(key(key))
                .setCount(found.getCount())
                .setRevision(found.getHeader().getRevision()))
        .setNumber(found.getHeader().getGroup());
  }

  static GroupPart.Builder writing(String group, String key, String value) {
    return GroupPart.newBuilder().setGroup(group).addWrites(putOp(key, value));
  }

  PendingCall<CommitResponse> commit(int node, long as, GroupPart.Builder... parts) {
    return commit(node, session, as, parts);
  }

  PendingCall<CommitResponse> commit(int node, SessionId in, long as, GroupPart.Builder... parts) {
    var request = CommitRequest.newBuilder();
    for (var part : parts) {
      request.addParts(part);
    }
    var sequence = new SessionId.Sequence(in, as, as - 1);
    return call(
        node,
        "quorate.v1.Transactions/Commit",
        new Rpc.Metadata(false, null, sequence, null),
        request.build(),
        CommitResponse.parser());
  }

  PendingCall<CommitResponse> commit(int node, GroupPart.Builder... parts) {
    return commit(node, ++number, parts);
  }

  void assertNothingLeft() {
    world.run(10 * SECOND);
    assertThat(transactions(1)).isEmpty();
  }

  List<?> transactions(int node) {
    var response =
        call(
            node,
            "quorate.v1.Transactions/List",
            Rpc.Metadata.NONE,
            ListTransactionsRequest.getDefaultInstance(),
            ListTransactionsResponse.parser());
    return done(response).getTransactionsList();
  }

  // A node dies between two steps. Its commands are proposed here one by one.

  Outcome propose(int group, Bytes command) {
    var outcomes = new ArrayList<Outcome>();
    var host = world.host(0);
    host.onLoop(() ->
        Scenario.nodeOf(host).groups().stream()
            .filter(each -> each.number() == group)
            .forEach(each ->
                each.propose(
                    command,
                    new Callback<>() {
                      @Override
                      public void onResult(Outcome outcome) {
                        outcomes.add(outcome);
                      }

                      @Override
                      public void onFailure(CallFailure why) {}
                    })));
    scenario.until(() -> !outcomes.isEmpty(), SECOND);
    return outcomes.getFirst();
  }

  static TransactionPart part(GroupPart.Builder part) {
    var reads =
        part.getReadsList().stream()
            .map(each ->
                new io.quorate.store.etcd.request.SeenRange(
                    Bytes.of(each.getKey().toByteArray()),
                    Bytes.of(each.getRangeEnd().toByteArray()),
                    each.getCount(),
                    each.getRevision()))
            .toList();
    var writes = TxnRequest.newBuilder().addAllSuccess(part.getWritesList()).build();
    try {
      return TransactionPart.of(reads, Bytes.of(writes.toByteArray()));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  /// Prepares the next transaction in the group with Zab.
  long prepare(GroupPart.Builder part) throws MalformedException {
    var id = new TransactionId(PAXOS, session.number(), ++number);
    var request = Prepare.CODEC.encode(new Prepare(id, number - 1, part(part)));
    var outcome = propose(ZAB, Command.of(TransactionCommands.PREPARE, request).encode());
    return new WireReader(((Outcome.Done) outcome).body()).u64();
  }

  void decide(long position, GroupPart.Builder part) {
    var participants = List.of(new PreparedGroup(ZAB, position));
    var request = Decide.CODEC.encode(new Decide(PAXOS, part(part), participants));
    var command =
        new Command(TransactionCommands.DECIDE, session.number(), number, number - 1, request);
    assertThat(((Outcome.Settled) propose(PAXOS, command.encode())).answer())
        .isInstanceOf(Outcome.Done.class);
  }

  long timeOf(PendingCall<?> call) {
    long start = world.timeline().now();
    done(call);
    return world.timeline().now() - start;
  }

  // Load

  void delayMessages(long nanos) {
    for (var from : world.hosts()) {
      world.hosts().forEach(to -> world.network().slow(from.id(), to.id(), nanos));
    }
  }

  /// Makes a call whenever the previous one is answered.
  ///
  /// @param call takes the number of the call, from 1
  void keepCalling(LongFunction<PendingCall<?>> call) {
    keepCalling(call, 1);
  }

  private void keepCalling(LongFunction<PendingCall<?>> call, long next) {
    call.apply(next)
        .whenAnswered(
            () -> world.timeline().in(MILLISECOND / 10, () -> keepCalling(call, next + 1)));
  }

  /// Starts clients at all nodes whose commits overlap. Each writes the number of its commit to a
  /// key of its own in group `a`.
  ///
  /// @param other takes that key and value, and gives the part in another group
  void keepCommitting(int clients, BiFunction<String, String, GroupPart.Builder> other) {
    var sessions = Stream.generate(() -> openSession("a")).limit(clients).toList();
    delayMessages(5 * MILLISECOND);
    for (int i = 0; i < clients; i++) {
      int client = i;
      var key = "k" + client;
      keepCalling(next ->
          commit(
              client % 3,
              sessions.get(client),
              next,
              writing("a", key, String.valueOf(next)),
              other.apply(key, String.valueOf(next))));
      world.run(3 * MILLISECOND);
    }
    world.run(SECOND / 5);
  }
}
