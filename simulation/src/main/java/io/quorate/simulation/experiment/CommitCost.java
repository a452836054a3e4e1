package io.quorate.simulation.experiment;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.world.Regions;
import java.util.ArrayList;
import java.util.List;

/// Measures how long a transaction that writes two groups takes at each node of a healthy cluster
/// in several regions. Node 0 leads both groups.
public final class CommitCost {
  private static final long SECOND = 1_000_000_000;
  private static final List<String> GROUPS = List.of("first", "second");

  private final Testbed testbed;
  private final SessionId session;
  private long number;
  private long answeredAt;

  /// @param voters one region for each node
  public CommitCost(long seed, Protocol protocol, Regions voters, ReadOption reads) {
    testbed = Start.led(seed, voters.count(), protocol);
    testbed.spread(voters);
    for (int node = 0; node < voters.count(); node++) {
      // A node starts its services at its first call, which must happen before the measurement.
      testbed.get(node, "key", Consistency.EVENTUAL, (_, _) -> {});
    }
    testbed.run(3 * SECOND);
    GROUPS.forEach(name -> testbed.createGroup(name, reads, reads.delayMillis(voters)));
    var inFirst = new Rpc.Metadata(false, null, null, GROUPS.getFirst());
    var grant = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
    long lease =
        call(0, "etcdserverpb.Lease/LeaseGrant", inFirst, grant, LeaseGrantResponse.parser())
            .getID();
    var open = OpenSessionRequest.newBuilder().setLeaseId(lease).build();
    session =
        SessionId.parse(
            call(0, "quorate.v1.Sessions/Open", inFirst, open, OpenSessionResponse.parser())
                .getSession());
  }

  /// The time of a commit in nanoseconds.
  public long measure(int node, boolean isEarly) {
    testbed.run(2 * SECOND); // until all nodes have the last entries
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"));
    var write = RequestOp.newBuilder().setRequestPut(put);
    var request = CommitRequest.newBuilder().setEarly(isEarly);
    GROUPS.forEach(
        name -> request.addParts(GroupPart.newBuilder().setGroup(name).addWrites(write)));
    number++;
    var numbered =
        new Rpc.Metadata(false, null, new SessionId.Sequence(session, number, number - 1), null);
    long asked = testbed.now();
    var method = "quorate.v1.Transactions/Commit";
    if (!call(node, method, numbered, request.build(), CommitResponse.parser()).getCommitted()) {
      throw new IllegalStateException("a lone transaction has met a conflict");
    }
    return answeredAt - asked;
  }

  private <T> T call(
      int node, String method, Rpc.Metadata metadata, MessageLite request, Parser<T> parser) {
    var responses = new ArrayList<Bytes>();
    testbed.call(
        node,
        method,
        metadata,
        request,
        response -> {
          answeredAt = testbed.now();
          if (response != null) {
            responses.add(response);
          }
        });
    if (!testbed.runUntil(() -> !responses.isEmpty(), 60 * SECOND)) {
      throw new IllegalStateException("the call %s failed in a healthy cluster".formatted(method));
    }
    try {
      return parser.parseFrom(responses.getFirst().asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the response to %s is malformed".formatted(method), e);
    }
  }
}
