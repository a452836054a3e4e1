package io.quorate.services.members;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.Member;
import io.quorate.api.MemberAddRequest;
import io.quorate.api.MemberAddResponse;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MemberListResponse;
import io.quorate.api.MemberPromoteRequest;
import io.quorate.api.MemberPromoteResponse;
import io.quorate.api.MemberRemoveRequest;
import io.quorate.api.MemberRemoveResponse;
import io.quorate.api.MemberUpdateRequest;
import io.quorate.api.MemberUpdateResponse;
import io.quorate.api.errors.Failure;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Seat;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// etcd's `Cluster` (etcd-C2 to C9, C13, C14). Its clients see roles, not eras: an added voter is
/// listed as a voter at once, but counts in no quorum until it has caught up.
final class ClusterService {
  static final MethodTable<ClusterService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  ClusterGrpc.getMemberListMethod(),
                  Scope.GROUP,
                  Effect.INSPECTS_CLUSTER,
                  Right.USER)
              .at("cluster/member/list")
              .whileFollowing()
              .unary(ClusterService::list),
          ApiMethod.of(
                  ClusterGrpc.getMemberAddMethod(), Scope.GROUP, Effect.ADMITS_NODE, Right.ROOT)
              .at("cluster/member/add")
              .untimed()
              .whileFollowing()
              .unary(ClusterService::add),
          ApiMethod.of(
                  ClusterGrpc.getMemberPromoteMethod(),
                  Scope.GROUP,
                  Effect.CONTROLS_CLUSTER,
                  Right.ROOT)
              .at("cluster/member/promote")
              .untimed()
              .whileFollowing()
              .unary(ClusterService::promote),
          ApiMethod.of(
                  ClusterGrpc.getMemberRemoveMethod(),
                  Scope.GROUP,
                  Effect.CONTROLS_CLUSTER,
                  Right.ROOT)
              .at("cluster/member/remove")
              .untimed()
              .whileFollowing()
              .unary(ClusterService::remove),
          ApiMethod.of(
                  ClusterGrpc.getMemberUpdateMethod(), Scope.GROUP, Effect.ADMITS_NODE, Right.ROOT)
              .at("cluster/member/update")
              .untimed()
              .whileFollowing()
              .unary(ClusterService::update));

  private final ServedGroup served;
  private final ServedGroup ofDefault;
  private final Planner planner;
  private final int maxLearners;
  private final BooleanSupplier isRemoved;

  /// Creates etcd's `Cluster` service for one group.
  ///
  /// @param served the group that the calls name; it is used only for the headers of responses
  /// @param isRemoved whether another node has told this one that it is removed
  ClusterService(
      ServedGroup served,
      ServedGroup ofDefault,
      Planner planner,
      int maxLearners,
      BooleanSupplier isRemoved) {
    this.served = served;
    this.ofDefault = ofDefault;
    this.planner = planner;
    this.maxLearners = maxLearners;
    this.isRemoved = isRemoved;
  }

  private void list(Rpc.Metadata metadata, MemberListRequest request, Rpc.Reply reply) {
    Runnable answer =
        () ->
            reply.complete(
                MemberListResponse.newBuilder()
                    .setHeader(served.header(0))
                    .addAllMembers(members()));
    if (request.getLinearizable()) {
      ofDefault.afterBarrier(reply, answer);
    } else {
      answer.run();
    }
  }

  private void add(Rpc.Metadata metadata, MemberAddRequest request, Rpc.Reply reply) {
    if (!areValid(request.getPeerURLsList(), reply)) {
      return;
    }
    var urls = PeerUrls.sorted(request.getPeerURLsList());
    var result =
        replyTo(
            metadata,
            reply,
            PlanChange.Add.class,
            added ->
                reply.complete(
                    MemberAddResponse.newBuilder()
                        .setHeader(served.header(0))
                        .setMember(
                            Member.newBuilder()
                                .setID(added.node())
                                .addAllPeerURLs(added.peerUrls())
                                .setIsLearner(added.isLearner()))
                        .addAllMembers(members())));
    long id = planner.newId();
    planner.consider(
        result,
        check -> {
          var taken = planner.checkUrls(urls, 0);
          proposeUnless(
              taken != null ? taken : check.ofAddition(request.getIsLearner(), maxLearners),
              new PlanChange.Add(id, urls, request.getIsLearner(), maxLearners),
              result);
        });
  }

  private void promote(Rpc.Metadata metadata, MemberPromoteRequest request, Rpc.Reply reply) {
    long id = request.getID();
    var result =
        replyTo(
            metadata,
            reply,
            PlanChange.Promote.class,
            _ ->
                reply.complete(
                    MemberPromoteResponse.newBuilder()
                        .setHeader(served.header(0))
                        .addAllMembers(members())));
    planner.consider(
        result,
        check -> {
          var seat = check.plan().seats().get(id);
          if (seat == null || seat.isLeaving()) {
            reply.fail(Failure.MEMBER_NOT_FOUND);
          } else if (!seat.isLearner()) {
            new Objection(Failure.NOT_A_LEARNER, check.members().label(id) + " is a voter already")
                .sendWithEtcdsText(reply);
          } else {
            proposeUnless(check.ofPromotion(id), new PlanChange.Promote(id), result);
          }
        });
  }

  /// Removes a member. The call is answered only when no group names the node any more, because
  /// tools such as kubeadm then wipe its disk.
  private void remove(Rpc.Metadata metadata, MemberRemoveRequest request, Rpc.Reply reply) {
    long id = request.getID();
    // A node that removes itself stops following the directory before its removal is recorded
    // there, so it relies on being told by another node.
    BooleanSupplier isGone =
        () ->
            ofDefault.store().plan().removed().contains(id)
                || (id == served.node().id() && isRemoved.getAsBoolean());
    Runnable answer =
        () ->
            reply.complete(
                MemberRemoveResponse.newBuilder()
                    .setHeader(served.header(0))
                    .addAllMembers(members().stream().filter(each -> each.getID() != id).toList()));
    var result =
        replyTo(
            metadata,
            reply,
            PlanChange.Remove.class,
            _ -> planner.await(isGone, "the removal", reply, answer));
    planner.consider(
        result,
        check -> {
          var seat = check.plan().seats().get(id);
          if (seat == null) {
            reply.fail(Failure.MEMBER_NOT_FOUND);
          } else if (seat.isLeaving()) {
            planner.skip(new PlanChange.Remove(id), result);
          } else {
            planner.proposeWithout(id, check, new PlanChange.Remove(id), result);
          }
        });
  }

  private void update(Rpc.Metadata metadata, MemberUpdateRequest request, Rpc.Reply reply) {
    if (!areValid(request.getPeerURLsList(), reply)) {
      return;
    }
    var result =
        replyTo(
            metadata,
            reply,
            PlanChange.Update.class,
            _ ->
                reply.complete(
                    MemberUpdateResponse.newBuilder()
                        .setHeader(served.header(0))
                        .addAllMembers(members())));
    var update = new PlanChange.Update(request.getID(), PeerUrls.sorted(request.getPeerURLsList()));
    planner.consider(
        result,
        check -> {
          if (check.plan().seats().containsKey(update.node())) {
            proposeUnless(planner.checkUrls(update.peerUrls(), update.node()), update, result);
          } else {
            reply.fail(Failure.MEMBER_NOT_FOUND);
          }
        });
  }

  private static boolean areValid(List<String> urls, Rpc.Reply reply) {
    var objection = PeerUrls.check(urls);
    if (objection != null) {
      objection.sendWithEtcdsText(reply);
    }
    return objection == null;
  }

  private <C extends PlanChange> Planner.Result replyTo(
      Rpc.Metadata metadata, Rpc.Reply reply, Class<C> kind, Consumer<C> planned) {
    return planner.replyTo(metadata, reply, Objection::sendWithEtcdsText, kind, planned);
  }

  private void proposeUnless(
      @Nullable Objection objection, PlanChange change, Planner.Result result) {
    if (objection == null) {
      planner.propose(change, result);
    } else {
      result.onRefused(objection);
    }
  }

  private List<Member> members() {
    var learners = planner.plan().nodes(Seat::isLearner);
    return planner.nodes().stream()
        .map(entry ->
            Member.newBuilder()
                .setID(entry.id())
                .setName(entry.name())
                .addAllPeerURLs(entry.peerUrls())
                .addAllClientURLs(entry.ordinaryUrls())
                .setIsLearner(learners.contains(entry.id()))
                .build())
        .toList();
  }
}
