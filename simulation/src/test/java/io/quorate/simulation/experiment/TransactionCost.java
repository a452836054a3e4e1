package io.quorate.simulation.experiment;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Measures the cost of transactions across groups in a healthy cluster of three nodes. One client
/// waits for each response. Each group has a different leader.
public final class TransactionCost {
  /// The measured costs of one run.
  ///
  /// @param delays median latency of a transaction in one-way delays
  /// @param messages messages between nodes per transaction
  /// @param flushes forced disk writes per transaction, of all nodes
  public record Result(double delays, double messages, double flushes) {}

  private static final int NODES = 3;
  private static final int TRANSACTIONS = 200;
  private static final long SECOND = 1_000_000_000;

  private final Testbed testbed;
  private final int groups;

  private TransactionCost(Testbed testbed, int groups) {
    this.testbed = testbed;
    this.groups = groups;
  }

  /// @param groups how many groups each transaction writes to, up to 3
  public static Result measure(long seed, Protocol protocol, int groups) {
    var testbed = Start.led(seed, NODES, protocol);
    for (int node = 0; node < NODES; node++) {
      testbed.get(node, "key", Consistency.EVENTUAL, (revision, at) -> {}); // starts its services
    }
    testbed.run(3 * SECOND); // until all nodes support transactions
    var cost = new TransactionCost(testbed, groups);
    for (int i = 0; i < groups; i++) {
      var create =
          CreateGroupRequest.newBuilder().setName("g" + i).setProtocol(protocol.name()).build();
      cost.call("quorate.v1.Groups/Create", Rpc.Metadata.NONE, create);
    }
    testbed.steady(Cost.ONE_WAY, 0);
    return cost.measure();
  }

  private Bytes call(String method, Rpc.Metadata metadata, MessageLite request) {
    var answer = new Object[1];
    testbed.call(
        0,
        method,
        metadata,
        request,
        response -> answer[0] = response == null ? "failed" : response);
    if (!testbed.runUntil(() -> answer[0] != null, 10 * SECOND)
        || !(answer[0] instanceof Bytes response)) {
      throw new IllegalStateException(method + " failed in a healthy cluster");
    }
    return response;
  }

  private SessionId openSession() {
    var first = new Rpc.Metadata(false, null, null, "g0");
    var grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build();
    call("etcdserverpb.Lease/LeaseGrant", first, grant);
    var open = OpenSessionRequest.newBuilder().setLeaseId(1).build();
    var opened = call("quorate.v1.Sessions/Open", first, open);
    try {
      return SessionId.parse(OpenSessionResponse.parseFrom(opened.asByteBuffer()).getSession());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private Result measure() {
    var session = openSession();
    var commit = CommitRequest.newBuilder();
    for (int i = 0; i < groups; i++) {
      var put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key"))
              .setValue(ByteString.copyFrom(new byte[Cost.VALUE]));
      commit.addParts(
          GroupPart.newBuilder()
              .setGroup("g" + i)
              .addWrites(RequestOp.newBuilder().setRequestPut(put)));
    }
    var took = new long[TRANSACTIONS];
    Testbed.@Nullable Traffic before = null;
    for (int i = -10; i < TRANSACTIONS; i++) {
      before = i == 0 ? testbed.traffic() : before;
      long number = i + 11L;
      var sequence = new SessionId.Sequence(session, number, number - 1);
      long start = testbed.now();
      call(
          "quorate.v1.Transactions/Commit",
          new Rpc.Metadata(false, null, sequence, null),
          commit.build());
      took[Math.max(0, i)] = testbed.now() - start;
    }
    if (before == null) {
      throw new IllegalStateException("nothing was measured");
    }
    var traffic = testbed.traffic().since(before);
    Arrays.sort(took);
    return new Result(
        took[TRANSACTIONS / 2] / (double) Cost.ONE_WAY,
        traffic.messages() / (double) TRANSACTIONS,
        traffic.flushes() / (double) TRANSACTIONS);
  }
}
