package io.quorate.simulation.workloads;

import static io.quorate.client.core.Loop.SECOND;

import com.google.protobuf.MessageLite;
import io.quorate.api.CompactionRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.World;

/// Watches the traffic of a client, and disturbs its transactions. It sends copies of commits to
/// any node, ends sessions, and compacts revisions that were read.
final class TransactionInterference implements ClientNetwork.Tap {
  private static final Rpc.Reply IGNORED = Rpc.Reply.of(_ -> {}, _ -> {});

  private final World world;
  private final Caller caller;
  private final Draw draw;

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
        // With a short delay, two nodes drive the same transaction.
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
      case RangeRequest _ when metadata.consistency() != null && draw.chance(0.05) ->
          send(
              0,
              "etcdserverpb.KV/Compact",
              metadata,
              CompactionRequest.newBuilder()
                  .setRevision(metadata.consistency().minRevision())
                  .build());
      default -> {}
    }
  }

  private void send(long delay, String method, Rpc.Metadata metadata, MessageLite request) {
    var host = draw.pick(world.hosts());
    world.timeline().in(delay, () -> caller.call(host, method, metadata, request, IGNORED));
  }
}
