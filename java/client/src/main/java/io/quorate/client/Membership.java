package io.quorate.client;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberAddRequest;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MemberPromoteRequest;
import io.quorate.api.MemberRemoveRequest;
import io.quorate.api.MemberUpdateRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ChangesRequest;
import io.quorate.api.quorate.DrainMemberRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.MembersGrpc;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.ReplaceMemberRequest;
import io.quorate.api.quorate.RetireRequest;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Promise;
import java.util.List;

/// Changes the members of a running cluster. Calls fail like the calls of [QuorateClient]. A change
/// that would lose the quorum is refused, and the message says why and what to do.
///
/// An etcd server lacks [#replace], [#retire], [#drain], [#undrain], [#changes], [#placement],
/// [#distances], [#waitingGroups] and [#summary].
public final class Membership {
  private final Calls calls;

  Membership(Calls calls) {
    this.calls = calls;
  }

  /// Returns the members after all changes so far. This needs a quorum, unlike
  /// [Maintenance#members].
  public List<Member> list() {
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return Member.of(
        calls.readSettled(ClusterGrpc.getMemberListMethod(), request).getMembersList());
  }

  /// Adds a voter. Then start an empty node at these URLs with `--initial-cluster-state existing`.
  /// It counts in no quorum until it has caught up.
  ///
  /// After [QuorateException.Unknown], look for the URLs in [#list].
  public Member add(List<String> peerUrls) {
    return add(peerUrls, false);
  }

  /// Adds a learner, which is a member that gets no vote until [#promote]. Its node is started like
  /// that of a new voter.
  public Member addLearner(List<String> peerUrls) {
    return add(peerUrls, true);
  }

  private Member add(List<String> peerUrls, boolean isLearner) {
    var request =
        MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(isLearner).build();
    return Member.of(calls.change(ClusterGrpc.getMemberAddMethod(), request).getMember());
  }

  /// Makes a learner a voter. Refused with `FAILED_PRECONDITION` until it has caught up.
  public void promote(long nodeId) {
    var request = MemberPromoteRequest.newBuilder().setID(nodeId).build();
    calls.change(ClusterGrpc.getMemberPromoteMethod(), request);
  }

  /// Removes a member, and waits until no group needs it any more. Its node then stops for good.
  /// Refused with `NOT_FOUND` if there is no such member.
  ///
  /// The call waits 35 seconds longer than other calls. After [QuorateException.Unknown], a removal
  /// that has begun continues, and the call can be repeated.
  public void remove(long nodeId) {
    var request = MemberRemoveRequest.newBuilder().setID(nodeId).build();
    calls.run(task ->
        Calls.change(
                task,
                ClusterGrpc.getMemberRemoveMethod(),
                request,
                Calls.CHANGE_WAIT,
                Call.Kind.IDEMPOTENT_WRITE)
            .then(
                response -> Promise.done(),
                why -> isRemovedByEarlierAttempt(why) ? Promise.done() : Promise.failed(why)));
  }

  private static boolean isRemovedByEarlierAttempt(CallError why) {
    return why.reason() == Failure.MEMBER_NOT_FOUND && why.effect() == CallError.Effect.UNKNOWN;
  }

  /// Changes the URLs at which the other nodes reach a member.
  public void update(long nodeId, List<String> peerUrls) {
    var request = MemberUpdateRequest.newBuilder().setID(nodeId).addAllPeerURLs(peerUrls).build();
    calls.change(ClusterGrpc.getMemberUpdateMethod(), request);
  }

  /// Begins to replace a member whose data are lost. A new id gets its role and its peer URLs. The
  /// change finishes by itself once an empty node runs there; [#changes] shows the progress. A
  /// repeated call returns the replacement that is under way.
  ///
  /// @param member its name, or its id in hexadecimal
  public Replacement replace(String member) {
    return replace(member, List.of());
  }

  /// Begins to replace a member whose data are lost, by a new node at other peer URLs.
  public Replacement replace(String member, List<String> peerUrls) {
    var request =
        ReplaceMemberRequest.newBuilder().setMember(member).addAllPeerUrls(peerUrls).build();
    var response = calls.change(MembersGrpc.getReplaceMethod(), request);
    return new Replacement(response.getOldId(), response.getNewId());
  }

  /// Begins to move the leaders and replicas of a member to other nodes. It stays a learner of
  /// `default`, and forwards calls. [#placement] shows the progress. The call can be repeated. It
  /// is refused if too few nodes would remain.
  ///
  /// @param member its name, or its id in hexadecimal
  /// @return its id
  public long drain(String member) {
    return mark(member, false);
  }

  /// Lets a drained member have replicas again.
  ///
  /// @return its id
  public long undrain(String member) {
    return mark(member, true);
  }

  private long mark(String member, boolean undoes) {
    var request = DrainMemberRequest.newBuilder().setMember(member).setUndo(undoes).build();
    return calls.change(MembersGrpc.getDrainMethod(), request).getId();
  }

  /// Stops the nodes of an old cluster that the present cluster has replaced through
  /// `--force-new-cluster`, as soon as they connect to the node that was started with that flag.
  /// Only that node knows them, so choose it with [QuorateClient#only]. Other nodes refuse the call
  /// with `FAILED_PRECONDITION`. The call can be repeated.
  ///
  /// @param members their names, or their ids in hexadecimal; none to only list them
  /// @return all nodes of the old cluster, except for the one that was started with
  ///   `--force-new-cluster`
  public List<FormerMember> retire(List<String> members) {
    var request = RetireRequest.newBuilder().addAllMembers(members).build();
    return calls.write(MembersGrpc.getRetireMethod(), request).getNodesList().stream()
        .map(each ->
            new FormerMember(
                each.getId(),
                each.getName(),
                each.getDisk(),
                each.getIsRetired(),
                each.getWasTold()))
        .toList();
  }

  /// Returns the zones of the nodes and the nodes of the groups, together with the [#changes].
  public Placement placement() {
    var request = ChangesRequest.getDefaultInstance();
    return Placement.of(calls.read(MembersGrpc.getChangesMethod(), request));
  }

  /// Returns the round-trip times between the zones, and how long a write to the given group takes
  /// from each zone. The call needs no quorum. The list is empty while all nodes are within 2 ms of
  /// each other.
  public List<ZoneDistance> distances(String group) {
    var request = ChangesRequest.newBuilder().setGroup(group).build();
    var rows = calls.read(MembersGrpc.getChangesMethod(), request).getZoneDistancesList();
    return rows.stream().map(row -> ZoneDistance.of(row, rows)).toList();
  }

  /// Returns which groups lack a replica or a quorum, which are busy, how full each node is, and
  /// what has moved. It needs no quorum.
  public ClusterSummary summary() {
    return ClusterSummary.of(
        calls.read(MembersGrpc.getChangesMethod(), ChangesRequest.getDefaultInstance()),
        calls.read(GroupsGrpc.getOverviewMethod(), OverviewRequest.getDefaultInstance()));
  }

  /// Returns the groups whose replicas need to move, but cannot begin to. The description of each
  /// group gives the reason. The call needs no quorum.
  public List<Changes.Group> waitingGroups() {
    var request = ChangesRequest.getDefaultInstance();
    return calls.read(MembersGrpc.getChangesMethod(), request).getWaitingList().stream()
        .map(Changes::groupOf)
        .toList();
  }

  /// Returns the state of each node and the changes under way, as one node knows them. It needs no
  /// quorum, and may miss recent changes.
  public Changes changes() {
    var request = ChangesRequest.getDefaultInstance();
    return Changes.of(calls.read(MembersGrpc.getChangesMethod(), request));
  }
}
