package io.quorate.client;

import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupActivity;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.HealthRequest;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.RecoverGroupRequest;
import io.quorate.api.quorate.TopRequest;
import io.quorate.client.core.Call;
import io.quorate.client.core.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Creates, changes, deletes and lists the groups of a cluster. Each group has data of its own,
/// replicated by a protocol of its own. [ClientBuilder#group] connects a client to one.
public final class Groups {
  private static final Duration RECOVERY_TIMEOUT = Duration.ofDays(1);
  private static final Duration SETTLING_TIMEOUT = Duration.ofSeconds(15);

  private final Calls calls;

  Groups(Calls calls) {
    this.calls = calls;
  }

  /// Creates a group with the protocol of the group `default`. Refused with `ALREADY_EXISTS` if the
  /// name is taken.
  public void create(String name) {
    create(name, "");
  }

  /// Creates a group with another protocol.
  ///
  /// @param protocol `raft`, `paxos` or `zab`
  public void create(String name, String protocol) {
    var request = CreateGroupRequest.newBuilder().setName(name).setProtocol(protocol).build();
    calls.change(GroupsGrpc.getCreateMethod(), request);
  }

  /// Creates a group with an owner or limits. Refused with `FAILED_PRECONDITION` if the user cannot
  /// be an owner.
  ///
  /// @param protocol empty for the protocol of the group `default`
  public void create(String name, String protocol, GroupOptions options) {
    calls.change(GroupsGrpc.getCreateMethod(), creation(name, protocol, options));
  }

  private static CreateGroupRequest creation(String name, String protocol, GroupOptions options) {
    var request =
        CreateGroupRequest.newBuilder()
            .setName(name)
            .setProtocol(protocol)
            .setSettings(options.settings);
    options.localReadsMillis.ifPresent(request::setLocalReadsMillis);
    return request.build();
  }

  /// Begins to restore a group from a snapshot. Refused like [#create(String,String,GroupOptions)].
  ///
  /// @param replace whether the new group takes the place of one with this name. It then keeps the
  ///   protocol, the owner and the limits of that group, unless others are given
  public GroupRestore beginRestore(
      String name, String protocol, GroupOptions options, boolean replace) {
    var request =
        BeginRestoreRequest.newBuilder()
            .setGroup(creation(name, protocol, options))
            .setReplace(replace)
            .build();
    var response = calls.change(GroupsGrpc.getBeginRestoreMethod(), request);

    return new GroupRestore(calls, response);
  }

  /// Shows what [#recover] would do, and changes nothing. Refused like that call.
  public GroupRecovery previewRecovery(String name, String member) {
    var request = RecoverGroupRequest.newBuilder().setName(name).setMember(member).setDryRun(true);
    return GroupRecovery.of(
        calls
            .with(calls.view().writingOnce(false))
            .change(
                GroupsGrpc.getRecoverMethod(),
                request.build(),
                Calls.CHANGE_WAIT,
                Call.Kind.IDEMPOTENT_WRITE));
  }

  /// Replaces a group that has lost its quorum by a copy of one surviving replica. Writes that this
  /// replica has not received are lost. The call lasts as long as the copy, and can be repeated.
  /// Refused with `FAILED_PRECONDITION` if the group has a quorum, or if no replica survives.
  ///
  /// @param member the name or the hexadecimal ID of the member whose replica is copied; empty for
  ///   the most advanced replica
  /// @param bumpRevision is added to the replica's revision, and must exceed the number of lost
  ///   writes. With 0, the group continues at a revision that is derived from the clock, and keeps
  ///   its history
  public GroupRecovery recover(String name, String member, long bumpRevision) {
    return recover(name, member, bumpRevision, false);
  }

  /// Like [#recover], but the group continues at the replica's revision. Fencing tokens may then
  /// repeat, and watches may miss the loss.
  public GroupRecovery recoverKeepingRevisions(String name, String member) {
    return recover(name, member, 0, true);
  }

  private GroupRecovery recover(
      String name, String member, long bumpRevision, boolean keepsRevisions) {
    var request =
        RecoverGroupRequest.newBuilder()
            .setName(name)
            .setMember(member)
            .setBumpRevision(bumpRevision)
            .setKeepRevisions(keepsRevisions);
    return GroupRecovery.of(
        calls.change(
            GroupsGrpc.getRecoverMethod(),
            request.build(),
            RECOVERY_TIMEOUT.toNanos(),
            Call.Kind.WRITE));
  }

  /// Changes the owner, the limits or the zones of a group. A former owner has lost its rights at
  /// all nodes when the call returns. The call can be repeated.
  ///
  /// Local reads change last, by a [switch][#switchProtocol], so an invalid setting changes
  /// nothing. If only that step fails, the other changes have taken effect.
  ///
  /// @throws IllegalArgumentException if the options give local reads to the group `default`
  public void configure(String name, GroupOptions options) {
    // An invalid delay for local reads is rejected here, because the node would reject it only
    // after the other options have taken effect.
    if (name.equals(View.DEFAULT_GROUP) && options.localReadsMillis.orElse(0) > 0) {
      throw new IllegalArgumentException(
          "the group default cannot have local reads: create another group for these keys");
    }
    if (options.localReadsMillis.isEmpty()
        || !options.settings.equals(GroupOptions.NONE.settings)) {
      var request = ConfigureGroupRequest.newBuilder().setName(name).setSettings(options.settings);
      calls.change(GroupsGrpc.getConfigureMethod(), request.build());
    }
    options.localReadsMillis.ifPresent(millis ->
        switchProtocol(name, ProtocolSwitch.to("").localReads(Duration.ofMillis(millis))));
  }

  /// Deletes a group with all its data. Refused with `NOT_FOUND` if there is none.
  public void delete(String name) {
    var request = DeleteGroupRequest.newBuilder().setName(name).build();
    calls.change(GroupsGrpc.getDeleteMethod(), request);
  }

  /// Deletes a group even if it has lost its quorum. The other groups keep each commit that they,
  /// it or one of its surviving replicas know. Its other unfinished transactions are aborted.
  ///
  /// The call waits 15 seconds longer than other calls.
  ///
  /// @return the ids of the aborted transactions for which a client may have got an [early
  ///   answer][QuorateClient#committingEarly]
  public List<String> deleteByForce(String name) {
    var request = DeleteGroupRequest.newBuilder().setName(name).setForce(true).build();
    return calls
        .change(GroupsGrpc.getDeleteMethod(), request, SETTLING_TIMEOUT.toNanos(), Call.Kind.WRITE)
        .getDroppedTransactionsList();
  }

  /// Changes the protocol of a running group, and waits until the group uses it. Watches, leases,
  /// locks, sessions and open transactions continue.
  ///
  /// The call waits 35 seconds longer than other calls. After [QuorateException.Unknown], a switch
  /// that has begun continues, and the call can be repeated.
  ///
  /// @param protocol `raft`, `paxos` or `zab`
  public SwitchResult switchProtocol(String name, String protocol) {
    return switchProtocol(name, ProtocolSwitch.to(protocol));
  }

  /// Changes the protocol and the options of a running group. Refused with `INVALID_ARGUMENT` if
  /// the options do not fit the protocol, and with `FAILED_PRECONDITION` if the nodes that are up
  /// would not form a quorum.
  public SwitchResult switchProtocol(String name, ProtocolSwitch target) {
    var request = target.requestFor(name);
    var response =
        calls.change(
            GroupsGrpc.getSwitchMethod(), request, Calls.CHANGE_WAIT, Call.Kind.IDEMPOTENT_WRITE);
    return new SwitchResult(
        response.getEra(), response.getProtocol(), response.getOptions(), response.getChanged());
  }

  /// Returns all groups, with `default` first.
  public List<GroupStatus> list() {
    return list(ListGroupsRequest.getDefaultInstance());
  }

  /// Returns all groups that a node knows, even without a quorum. The node may have missed recent
  /// changes. Choose the node with [QuorateClient#only].
  public List<GroupStatus> listSerializable() {
    return list(ListGroupsRequest.newBuilder().setSerializable(true).build());
  }

  /// Returns all groups with their owners, limits and load. An owner gets only the group that it
  /// owns.
  public List<GroupUsage> listUsage() {
    return usage(ListGroupsRequest.getDefaultInstance());
  }

  /// Observes all nodes for a second, and returns which groups, users, addresses and key prefixes
  /// cause their load. Only `root` and owners may call this method, and an owner gets only the
  /// group that it owns.
  ///
  /// @param group empty for all groups
  public ClusterLoad top(String group) {
    return ClusterLoad.of(
        calls.read(GroupsGrpc.getTopMethod(), TopRequest.newBuilder().setGroup(group).build()));
  }

  /// Returns the rate limits of the groups that have some, by name.
  public Map<String, GroupRates> rates() {
    return calls
        .read(GroupsGrpc.getListMethod(), ListGroupsRequest.getDefaultInstance())
        .getGroupsList()
        .stream()
        .filter(each -> each.getSettings().hasMaxCalls())
        .collect(
            Collectors.toUnmodifiableMap(
                each -> each.getName(),
                each ->
                    new GroupRates(
                        each.getSettings().getMaxCalls(), each.getSettings().getMaxWriteBytes())));
  }

  /// Returns the size to which each group's quota applies, in bytes and by name. Unlike the size on
  /// disk, it has no dead space.
  public Map<String, Long> sizesInUse() {
    return calls
        .read(GroupsGrpc.getListMethod(), ListGroupsRequest.getDefaultInstance())
        .getGroupsList()
        .stream()
        .collect(Collectors.toUnmodifiableMap(each -> each.getName(), each -> each.getSizeInUse()));
  }

  /// Returns how much of its quota each group uses, for the groups that have a quota. The call
  /// needs no quorum.
  public List<QuotaStatus> quotas() {
    return knownToNode().getGroupsList().stream()
        .filter(each -> each.getSettings().getQuotaBytes() > 0)
        .map(each ->
            new QuotaStatus(
                each.getName(), each.getSizeInUse(), each.getSettings().getQuotaBytes()))
        .toList();
  }

  /// Returns the names of the groups that keep as much history as fits into their quota: see
  /// [GroupOptions#fitHistory]. Like [#listSerializable], this needs no quorum.
  public Set<String> fittingHistory() {
    return knownToNode().getGroupsList().stream()
        .filter(each -> each.getSettings().getFitsHistory())
        .map(each -> each.getName())
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Returns what is wrong with the cluster, as one node judges it, the most severe first. A user
  /// without the role `root` gets only the findings about its groups. This needs no quorum.
  ///
  /// @param group the only group whose findings are wanted, beside those about nodes; empty for all
  public List<Finding> health(String group) {
    var request = HealthRequest.newBuilder().setGroup(group).build();
    return calls.read(GroupsGrpc.getHealthMethod(), request).getFindingsList().stream()
        .map(Finding::of)
        .toList();
  }

  /// Returns the zones of the groups that name any, by the name of the group.
  public Map<String, GroupZones> zones() {
    return calls
        .read(GroupsGrpc.getListMethod(), ListGroupsRequest.getDefaultInstance())
        .getGroupsList()
        .stream()
        .filter(each -> GroupOptions.namesZones(each.getSettings()))
        .collect(
            Collectors.toUnmodifiableMap(
                each -> each.getName(), each -> GroupZones.of(each.getSettings())));
  }

  /// Returns the delays of the groups that have local reads, by the name of the group. Unlike
  /// [#localReads], this does not collect statistics from all nodes.
  public Map<String, Duration> localReadDelays() {
    return knownToNode().getGroupsList().stream()
        .filter(each -> each.getLocalReadsMillis() > 0)
        .collect(
            Collectors.toUnmodifiableMap(
                each -> each.getName(), each -> Duration.ofMillis(each.getLocalReadsMillis())));
  }

  /// Returns the time since the last corruption check of each group ended, by the name of the
  /// group. A node knows only the checks since its start. Like [#listSerializable], this needs no
  /// quorum.
  public Map<String, Duration> timesSinceCheck() {
    return knownToNode().getGroupsList().stream()
        .filter(each -> each.hasMillisSinceCheck())
        .collect(
            Collectors.toUnmodifiableMap(
                each -> each.getName(), each -> Duration.ofMillis(each.getMillisSinceCheck())));
  }

  /// Returns the groups that are trees of znodes. Like [#listSerializable], it needs no quorum.
  public List<TreeStatus> trees() {
    return knownToNode().getGroupsList().stream()
        .filter(each -> each.hasTree())
        .map(each ->
            new TreeStatus(
                each.getName(),
                each.getTree().getSessions(),
                each.getTree().getZnodes(),
                each.getTree().getConnections(),
                each.getTree().getWatches()))
        .toList();
  }

  /// Returns the groups that follow an etcd, and so serve no clients yet. Like [#listSerializable],
  /// it needs no quorum.
  public List<MoveStatus> moves() {
    return knownToNode().getGroupsList().stream()
        .filter(each -> each.hasFollowing() && !each.getFollowing().getPhase().equals("open"))
        .map(each ->
            new MoveStatus(
                each.getName(),
                each.getFollowing().getPhase(),
                List.copyOf(each.getFollowing().getEndpointsList()),
                each.getFollowing().getRevisionsBehind(),
                Duration.ofMillis(each.getFollowing().getMillisSinceReport())))
        .toList();
  }

  /// Returns the groups that have local reads, or whose replicas are far enough apart to gain from
  /// them. Like [#listSerializable], it needs no quorum.
  public List<LocalReadsStatus> localReads() {
    var groups =
        knownToNode().getGroupsList().stream()
            .filter(
                each -> each.getLocalReadsMillis() > 0 || each.getSuggestedLocalReadsMillis() > 0)
            .toList();
    var activity = new TreeMap<String, GroupActivity>();
    if (groups.stream().anyMatch(each -> each.getLocalReadsMillis() > 0)) {
      calls
          .read(GroupsGrpc.getOverviewMethod(), OverviewRequest.getDefaultInstance())
          .getGroupsList()
          .forEach(each -> activity.put(each.getGroup(), each));
    }
    return groups.stream()
        .map(each -> {
          var reads = activity.getOrDefault(each.getName(), GroupActivity.getDefaultInstance());
          return new LocalReadsStatus(
              each.getName(),
              Duration.ofMillis(each.getLocalReadsMillis()),
              Duration.ofMillis(each.getSuggestedLocalReadsMillis()),
              reads.getLocalReads(),
              reads.getWaitingReads());
        })
        .toList();
  }

  private ListGroupsResponse knownToNode() {
    return calls.read(
        GroupsGrpc.getListMethod(), ListGroupsRequest.newBuilder().setSerializable(true).build());
  }

  private List<GroupStatus> list(ListGroupsRequest request) {
    return usage(request).stream().map(GroupUsage::status).toList();
  }

  private List<GroupUsage> usage(ListGroupsRequest request) {
    var method = GroupsGrpc.getListMethod();
    var response =
        request.getSerializable()
            ? calls.read(method, request)
            : calls.readSettled(method, request);
    return response.getGroupsList().stream()
        .map(each ->
            new GroupUsage(
                new GroupStatus(
                    each.getName(),
                    each.getProtocol(),
                    each.getLeaderNodeId(),
                    each.getRevision(),
                    each.getSizeOnDisk(),
                    each.getApplied(),
                    each.getAlarmsList().stream().map(Alarm::of).toList()),
                each.getSettings().getOwner(),
                each.getSettings().getQuotaBytes(),
                Duration.ofMillis(each.getSettings().getRetentionMillis()),
                each.getSettings().getRetentionRevisions(),
                each.getCallsPerSecond(),
                each.getSettings().getReplicas()))
        .toList();
  }
}
