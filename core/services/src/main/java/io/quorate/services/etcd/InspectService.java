package io.quorate.services.etcd;

import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.InspectStatusResponse;
import io.quorate.api.quorate.PeerStatus;
import io.quorate.api.quorate.ReplicaStatus;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Reader;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.users.Rights;
import java.util.List;
import java.util.function.Function;

/// Quorate's own API in addition to etcd's: the state of this node in the terms of its protocol.
final class InspectService {
  static final MethodTable<InspectService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  InspectGrpc.getStatusMethod(),
                  Reader.UNREAD,
                  Scope.DIAGNOSTIC,
                  Effect.INSPECTS_CLUSTER,
                  Right.USER)
              .withoutLeader()
              .aboutReplica()
              .unary(InspectService::status));

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ServedGroup served;
  private final String version;
  private final Function<Rights, List<String>> warnings;

  /// Creates the service that reports the state of this node.
  ///
  /// @param warnings gives the warnings of the process and of its disk
  InspectService(ServedGroup served, String version, Function<Rights, List<String>> warnings) {
    this.served = served;
    this.version = version;
    this.warnings = warnings;
  }

  private void status(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var node = served.node();
    var self = node.members().nodes().get(node.id());
    var trouble = NodeTrouble.of(served);
    var response =
        InspectStatusResponse.newBuilder()
            .setVersion(version)
            .setClusterId(node.members().cluster())
            .setNodeId(node.id())
            .setName(self == null ? "" : self.name())
            .setIncarnation(node.incarnation())
            .addReplicas(replica())
            .addAllRefusals(trouble.refusals())
            .addAllProblems(trouble.ofDisk())
            .addAllProblems(trouble.ofReplica());
    // A tenant gets no warnings, because it cannot act on them.
    if (!metadata.caller().permit().rights().hasHome()) {
      addWarnings(NodeTrouble.rightsForWarnings(metadata), response);
    }
    reply.complete(response);
  }

  private void addWarnings(Rights rights, InspectStatusResponse.Builder response) {
    if (rights.isRoot()) {
      served.sessions().answerBudget().warning().ifPresent(response::addWarnings);
    }
    response.addAllWarnings(warnings.apply(rights));
  }

  private ReplicaStatus replica() {
    var replica = served.group().replica();
    var leadership = served.group().leadership();
    var store = served.store();
    var status = replica.status();
    var leader = leadership.leader();
    var response =
        ReplicaStatus.newBuilder()
            .setGroup(served.name())
            .setProtocol(replica.hasBegun() ? replica.era().agreement() : "")
            .setRole(replica.isFollowing() ? status.role() : "stopped")
            .setPhase(replica.isFollowing() ? status.phase() : "")
            .setLeaderNodeId(leader == null ? 0 : leader.node())
            .setTerm(served.term())
            .setDecided(replica.decided())
            .setApplied(replica.applied())
            .setLast(status.last())
            .setRevision(store.revision())
            .setCompactRevision(store.compacted())
            .setSizeOnDisk(store.disk().bytesOnDisk())
            .setSizeInUse(store.disk().bytesInUse())
            .setFeatureLevel(store.featureLevel());
    for (var peer : status.peers()) {
      response.addPeers(
          PeerStatus.newBuilder()
              .setNodeId(peer.id().node())
              .setState(peer.state())
              .setMatched(peer.matched())
              .setSilenceMillis(peer.silenceNanos() / NANOS_PER_MILLI));
    }
    return response.build();
  }
}
