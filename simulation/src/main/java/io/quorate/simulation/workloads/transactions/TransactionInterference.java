package io.quorate.simulation.workloads.transactions;

import static io.quorate.client.core.Loop.SECOND;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.api.CompactionRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.ReadVersionRequest;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.World;
import java.util.LinkedHashSet;
import java.util.Set;

/// Watches the traffic of a client, and disturbs its transactions. It sends copies of commits to
/// any node, ends sessions, and compacts revisions that were read.
final class TransactionInterference implements ClientNetwork.Tap {
  private static final Rpc.Reply IGNORED = Rpc.Reply.of(_ -> {}, _ -> {});

  private final World world;
  private final Caller caller;
  private final Draw draw;

  /// The commits of which this class has sent a copy. Their client believes that it has made only
  /// one attempt.
  private final Set<SessionId.Sequence> copied = new LinkedHashSet<>();

  private long firstVersionRequestAt = Long.MAX_VALUE;

  TransactionInterference(World world, Caller caller, Draw draw) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
  }

  @Override
  public void onRequest(Object request, Rpc.Metadata metadata) {
    switch (request) {
      case CommitRequest commit when draw.chance(0.15) -> {
        world.coverage().record("copy of a commit");
        if (metadata.sequence() != null) {
          copied.add(metadata.sequence());
        }
        // The copy is sent after a random delay. If the delay is short, two nodes drive the same
        // transaction at once.
        send(
            (long) draw.magnitude(100_000, 3e9),
            "quorate.v1.Transactions/Commit",
            metadata,
            commit);
      }
      case OpenSessionRequest open when draw.chance(0.5) ->
          send(
              draw.below(5 * SECOND),
              "etcdserverpb.Lease/LeaseRevoke",
              metadata,
              LeaseRevokeRequest.newBuilder().setID(open.getLeaseId()).build());
      case RangeRequest _ when metadata.consistency() != null && draw.chance(0.01) ->
          send(
              0,
              "etcdserverpb.KV/Compact",
              metadata,
              CompactionRequest.newBuilder()
                  .setRevision(metadata.consistency().minRevision())
                  .build());
      case ReadVersionRequest _ ->
          firstVersionRequestAt = Math.min(firstVersionRequestAt, world.timeline().now());
      default -> {}
    }
  }

  /// Returns when the client first asked for a read version since the last call of this method;
  /// `Long.MAX_VALUE` if it has not.
  long takeFirstVersionRequest() {
    long time = firstVersionRequestAt;
    firstVersionRequestAt = Long.MAX_VALUE;
    return time;
  }

  /// Replaces the error "session not found" by a broken connection, if this class has sent a
  /// duplicate of the client's commit. From the original error, the client would conclude that its
  /// only attempt had no effect, although the duplicate may have taken effect. After a broken
  /// connection, the client assumes that an attempt may have taken effect.
  @Override
  public Status onClose(Rpc.Metadata metadata, Status status) {
    boolean wasCopied = copied.remove(metadata.sequence());
    return wasCopied && status.getCode() == Status.Code.NOT_FOUND ? ClientNetwork.BROKEN : status;
  }

  private void send(long delay, String method, Rpc.Metadata metadata, MessageLite request) {
    var host = draw.pick(world.hosts());
    world.timeline().in(delay, () -> caller.call(host, method, metadata, request, IGNORED));
  }
}
