package io.quorate.services.recovery;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.RecoverGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.commit.Participants;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.NumberedChange;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.mvcc.RevisionFloor;
import java.util.List;
import java.util.function.Supplier;

/// Takes a request to recover a group, and passes it to the node with the chosen replica. That node
/// runs a [Recovery].
public final class RecoveryService {
  public static final MethodTable<RecoveryService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getRecoverMethod(), Scope.CLUSTER, Effect.CONTROLS_DATA, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .unary(RecoveryService::recover));

  private final ServedGroup served;
  private final GroupRegistry groups;
  private final OtherNodes others;
  private final Recovery.Ports ports;
  private long attempts;

  /// Creates the service that recovers groups.
  ///
  /// @param served the group `default`
  /// @param clientApi gives the methods as clients call them
  public RecoveryService(
      ServedGroup served,
      GroupRegistry groups,
      Participants participants,
      Forwarder forwarder,
      Supplier<RpcMethods> clientApi) {
    this.served = served;
    this.groups = groups;
    this.others = new OtherNodes(served.node(), forwarder);
    this.ports = new Recovery.Ports(served, groups, participants, others, clientApi);
  }

  /// Registers the methods that other nodes call on this node during a recovery.
  public void addTo(RpcMethods forNodes) {
    others.addTo(forNodes);
  }

  private void recover(Rpc.Metadata metadata, RecoverGroupRequest request, Rpc.Reply reply) {
    if (request.getName().equals(GroupEntry.DEFAULT)) {
      reply.fail(
          Failure.INVALID_REQUEST,
          "quorate: the group default holds the members, so it cannot be recovered alone: see \"A"
              + " lost quorum\" in docs/operations/recovery.md");
    } else if (request.getBumpRevision() < 0
        || request.getBumpRevision() > RevisionFloor.MAX_BUMP) {
      reply.fail(
          Failure.INVALID_REQUEST,
          "quorate: the revision can be bumped by 1 to %s".formatted(RevisionFloor.MAX_BUMP));
    } else {
      Runnable count = () -> others.count(census -> route(metadata, request, census, reply));
      NumberedChange.of(metadata)
          .begin(
              served,
              ServedGroup.replyTo(
                  reply,
                  earlier ->
                      served.answer(
                          earlier instanceof Outcome.Done
                              ? new Outcome.Failed(Failure.RECOVERED_EARLIER)
                              : earlier,
                          reply)),
              () -> served.afterBarrier(reply, () -> groups.whenCurrent(count)));
    }
  }

  private void route(
      Rpc.Metadata metadata, RecoverGroupRequest request, Census census, Rpc.Reply reply) {
    var name = request.getName();
    var entry = served.store().groups().named(name);
    if (entry == null) {
      reply.fail(RpcError.unknownGroup(name));
      return;
    }
    var survivors = census.survivors(entry.number());
    var chosen = survivors.stream().filter(node -> isMeant(node, request.getMember())).findFirst();
    var here = groups.numbered(entry.number());
    if (chosen.isPresent() && chosen.get() != served.node().id()) {
      var pinned = request.toBuilder().setMember(Long.toHexString(chosen.get())).build();
      others
          .only(chosen.get())
          .unary(GroupsGrpc.getRecoverMethod().getFullMethodName(), Node.DEFAULT_GROUP)
          .call(metadata, Bytes.of(pinned.toByteArray()), reply);
    } else if (chosen.isPresent() && here != null) {
      new Recovery(ports, here, metadata, request, reply).begin(census, ++attempts);
    } else if (census.hasQuorum(served.store().plan().confirmed(entry))) {
      reply.fail(Recovery.needless(name));
    } else if (chosen.isEmpty() && !survivors.isEmpty()) {
      reply.fail(
          Failure.WRONG_STATE,
          "quorate: \"%s\" is not a running member with a replica of group %s: choose among %s"
              .formatted(request.getMember(), name, served.node().members().labels(survivors)));
    } else {
      reply.fail(
          Failure.WRONG_STATE,
          "quorate: no running node has a usable replica of group %s: start one that has, or use quorate group restore --replace with a snapshot"
              .formatted(name));
    }
  }

  /// Whether a node is the member that the operator has named.
  ///
  /// @param member a name or a hexadecimal ID; empty for any node
  private boolean isMeant(long node, String member) {
    return member.isEmpty()
        || member.equals(served.node().members().label(node))
        || member.replaceFirst("^0+", "").equals(Long.toHexString(node));
  }
}
