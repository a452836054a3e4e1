package io.quorate.services.members;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.FormerNode;
import io.quorate.api.quorate.MembersGrpc;
import io.quorate.api.quorate.RetireRequest;
import io.quorate.api.quorate.RetireResponse;
import io.quorate.node.peers.Retirement;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import java.util.ArrayList;

/// Serves the call `Members/Retire`, which retires the nodes of the cluster from which this one was
/// recovered. See [Retirement].
///
/// @param served the group `default`
record RetireService(ServedGroup served) {
  static final MethodTable<RetireService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  MembersGrpc.getRetireMethod(), Scope.CLUSTER, Effect.CONTROLS_CLUSTER, Right.ROOT)
              .unary(RetireService::retire));

  private void retire(Rpc.Metadata metadata, RetireRequest request, Rpc.Reply reply) {
    var retirement = served.node().retirement();
    if (retirement.oldNodes().isEmpty()) {
      reply.fail(
          Failure.WRONG_STATE,
          "quorate: this node knows no nodes of an earlier cluster: use the node that was started"
              + " with --force-new-cluster");
      return;
    }
    var ids = new ArrayList<Long>();
    for (var text : request.getMembersList()) {
      var named =
          retirement.oldNodes().stream()
              .filter(each -> MembersService.isNamed(each.id(), each.name(), text))
              .toList();
      if (named.isEmpty()) {
        reply.fail(
            Failure.MEMBER_NOT_FOUND,
            "quorate: the old cluster has no node \"%s\", so none was retired: quorate member retire without arguments lists the old nodes"
                .formatted(text));
        return;
      }
      named.forEach(each -> ids.add(each.id()));
    }
    retirement.retire(ids);
    var response = RetireResponse.newBuilder().setHeader(served.header(0));
    for (var each : retirement.oldNodes()) {
      response.addNodes(
          FormerNode.newBuilder()
              .setId(each.id())
              .setName(each.name())
              .setDisk(each.disk().toString())
              .setIsRetired(each.isRetired())
              .setWasTold(retirement.wasTold(each.id())));
    }
    reply.complete(response);
  }
}
