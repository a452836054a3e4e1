package io.quorate.move.calls;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.MoveStateRequest;
import io.quorate.api.quorate.MoveStateResponse;
import io.quorate.api.quorate.MoveStepRequest;
import io.quorate.api.quorate.MoveStepResponse;
import io.quorate.api.quorate.TenantRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.FeedPart;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.cluster.following.PhaseChange;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.cluster.users.TenantUsers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The group of Quorate that receives the data. A move stores all its state in this group, so any
/// command can continue the work of one that was killed.
public final class Target implements AutoCloseable {
  private final String group;
  private final Members members;
  private final Clock clock;
  private Following state = Following.NONE;
  private boolean isLoaded;
  private long cluster;
  private @Nullable Boolean isTenant;

  public Target(String group, Side.Settings settings, Clock clock) {
    this.group = group;
    this.clock = clock;
    var headers = new TreeMap<String, String>();
    if (!isDefault()) {
      headers.put(Headers.GROUP, group);
    }
    this.members = new Members(new Side(false, settings), headers, clock);
  }

  public String group() {
    return group;
  }

  public boolean isDefault() {
    return group.equals(GroupEntry.DEFAULT);
  }

  /// Logs in before the first call. Without an early login, any call that the client certificate's
  /// user is allowed to make would run as that user, and `default` would mean that user's group.
  public void logIn() {
    var _ = members.atOne(MemberClient::loggedIn);
  }

  /// Whether etcd's users are copied to the target group. That is the case for `default`, and for a
  /// group that belongs to a tenant.
  public boolean getsUsers() {
    if (isTenant == null && !isDefault()) {
      var _ = readTenant();
    }
    return isDefault() || Boolean.TRUE.equals(isTenant);
  }

  /// Reads the group's owner, users and roles. It also refreshes the cached answer of [#getsUsers].
  public TenantUsers readTenant() {
    var tenant = members.atOne(Target::tenantAt);
    isTenant = tenant.owner() != null;
    return tenant;
  }

  private static TenantUsers tenantAt(MemberClient member) {
    var response = member.call(EtcdMoveGrpc.getTenantMethod(), TenantRequest.getDefaultInstance());
    try {
      return TenantUsers.CODEC.decode(Bytes.of(response.getUsers().toByteArray()));
    } catch (MalformedException e) {
      throw new MoveException(
          "this command cannot read the users of the group: use the version of the nodes");
    }
  }

  /// Reads the group's owner, users and roles. Fails if the group has no owner, because users that
  /// are copied to such a group would belong to the whole cluster.
  public TenantUsers requireTenant() {
    var tenant = readTenant();
    if (tenant.owner() == null) {
      throw new MoveException("the group %s has no owner, so it cannot get users".formatted(group));
    }
    return tenant;
  }

  public Members members() {
    return members;
  }

  /// The state of the move, as this process last read or changed it.
  public Following state() {
    return state;
  }

  /// The last revision of etcd for which the group has all changes.
  public long revision() {
    return state.position().completeRevision();
  }

  /// Whether this process has read the move's [#state] from the group yet.
  public boolean isLoaded() {
    return isLoaded;
  }

  public long cluster() {
    return cluster;
  }

  /// Reads the state of the move from the group, and accepts it even if another process has changed
  /// it.
  public Following load() {
    state = decode(ask(false));
    isLoaded = true;
    return state;
  }

  /// Reads the state of the move again, and fails if another process has changed the phase.
  ///
  /// @return the TTL of each lease, by its id
  public Map<Long, Long> refresh() {
    var response = ask(true);
    var now = decode(response);
    if (now.token() != state.token()) {
      throw overtaken();
    }
    state = now;
    var leases = new TreeMap<Long, Long>();
    response.getLeasesList().forEach(lease -> leases.put(lease.getId(), lease.getTtlSeconds()));
    return leases;
  }

  private static MoveException overtaken() {
    return MoveException.of(Failure.OVERTAKEN, "another quorate move command has taken over");
  }

  private MoveStateResponse ask(boolean withLeases) {
    try {
      var response =
          members.call(
              EtcdMoveGrpc.getStateMethod(),
              MoveStateRequest.newBuilder().setWithLeases(withLeases).build());
      cluster = response.getHeader().getClusterId();
      if (isDefault() && response.getHeader().getGroup() != 0) {
        throw groupUrl();
      }
      return response;
    } catch (MoveException e) {
      if (isDefault() && e.is(Failure.GROUP_NOT_FOUND)) {
        throw groupUrl();
      }
      throw e.is(Failure.UNKNOWN_METHOD) && !isLoaded
          ? new MoveException(
              "--endpoints must name nodes of Quorate, and etcd belongs in --from (%s)"
                  .formatted(e.getMessage()))
          : e;
    }
  }

  private static MoveException groupUrl() {
    return MoveException.usage("--endpoints names the URL of a group: add --group with its name");
  }

  private static Following decode(MoveStateResponse response) {
    try {
      return Following.CODEC.decode(Bytes.of(response.getState().toByteArray()));
    } catch (MalformedException e) {
      throw new MoveException(
          "this command cannot read the state of the migration: use the version of the nodes");
    }
  }

  public void change(Phase phase) {
    change(phase, state.source());
  }

  public void change(Phase phase, Following.Source source) {
    var change = new PhaseChange(state.token(), clock.random(), phase, source, revision());
    step(EtcdMoveGrpc.getChangePhaseMethod(), PhaseChange.CODEC.encode(change));
    state = state.after(change);
  }

  /// Sends changes of etcd's keys to the group, unless the group is known to have them already.
  public void feed(History history, long sourceRevision) {
    if (history.to().isAfter(state.position())) {
      feed(
          new FeedPart(
              state.token(),
              history.from(),
              history.changes(),
              history.to(),
              List.of(),
              0,
              sourceRevision));
    }
  }

  /// Sends the changes that create no revision: leases and compactions.
  public void feed(List<LoadPart.Lease> leases, long compacted, long sourceRevision) {
    feed(
        new FeedPart(
            state.token(),
            state.position(),
            List.of(),
            state.position(),
            leases,
            compacted,
            sourceRevision));
  }

  private void feed(FeedPart part) {
    step(EtcdMoveGrpc.getFeedMethod(), FeedPart.CODEC.encode(part));
    state = state.after(part);
  }

  private void step(MethodDescriptor<MoveStepRequest, MoveStepResponse> method, Bytes step) {
    try {
      var _ =
          members.call(
              method,
              MoveStepRequest.newBuilder()
                  .setStep(ByteString.copyFrom(step.asByteBuffer()))
                  .build());
    } catch (MoveException e) {
      if (e.is(Failure.MESSAGE_TOO_LARGE)) {
        throw new MoveException(
            "a value of etcd is too large for Quorate: start all nodes with etcd's"
                + " --max-request-bytes",
            MoveException.Kind.FINAL,
            e.sign(),
            Failure.MESSAGE_TOO_LARGE);
      } else if (e.is(Failure.NO_SPACE)) {
        throw new MoveException(
            "the group %s has no space left: quorate status says what to do".formatted(group),
            MoveException.Kind.TRANSIENT,
            e.sign(),
            Failure.NO_SPACE);
      }
      throw e.is(Failure.OVERTAKEN) ? overtaken() : e;
    }
  }

  public void create() {
    members.change(
        GroupsGrpc.getCreateMethod(), CreateGroupRequest.newBuilder().setName(group).build());
  }

  /// Makes the group keep all history unless it has a retention, as etcd does.
  public void keepHistory() {
    members.change(
        GroupsGrpc.getConfigureMethod(),
        ConfigureGroupRequest.newBuilder()
            .setName(group)
            .setSettings(GroupSettings.newBuilder().setFitsHistory(false))
            .build());
  }

  public void delete() {
    members.change(
        GroupsGrpc.getDeleteMethod(), DeleteGroupRequest.newBuilder().setName(group).build());
  }

  public RangeResponse range(RangeRequest request) {
    return members.atOne(
        member -> member.call(EtcdMoveGrpc.getRangeMethod(), request, Etcd.PAGE_TIME));
  }

  @Override
  public void close() {
    members.close();
  }
}
