package io.quorate.simulation.world;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.quorate.api.CompactionRequest;
import io.quorate.api.CompactionResponse;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.MemberAddRequest;
import io.quorate.api.MemberAddResponse;
import io.quorate.api.MemberPromoteRequest;
import io.quorate.api.MemberPromoteResponse;
import io.quorate.api.MemberRemoveRequest;
import io.quorate.api.MemberRemoveResponse;
import io.quorate.api.MemberUpdateRequest;
import io.quorate.api.MemberUpdateResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.errors.Code;
import io.quorate.api.quorate.ChangesRequest;
import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.ConfigureGroupResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.DrainMemberRequest;
import io.quorate.api.quorate.DrainMemberResponse;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.InspectStatusRequest;
import io.quorate.api.quorate.InspectStatusResponse;
import io.quorate.api.quorate.RecoverGroupRequest;
import io.quorate.api.quorate.RecoverGroupResponse;
import io.quorate.api.quorate.ReplaceMemberRequest;
import io.quorate.api.quorate.ReplaceMemberResponse;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.api.quorate.SwitchGroupResponse;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.function.Supplier;

/// The calls with which an operator changes a cluster. Each goes to the node at one site.
public final class AdminCalls {
  private static final long MILLISECOND = 1_000_000;

  /// The timeout of an operator's call. It is longer than a node waits for a change.
  private static final long TIMEOUT = 35_000 * MILLISECOND;

  private final World world;
  private final Caller caller;

  AdminCalls(World world, Caller caller) {
    this.world = world;
    this.caller = caller;
  }

  public AdminCall<MemberAddResponse> add(Site at, Site added, boolean isLearner) {
    var request = MemberAddRequest.newBuilder().addPeerURLs(added.url()).setIsLearner(isLearner);
    return call(at, "etcdserverpb.Cluster/MemberAdd", request, MemberAddResponse.parser());
  }

  public AdminCall<MemberPromoteResponse> promote(Site at, long node) {
    var request = MemberPromoteRequest.newBuilder().setID(node);
    return call(at, "etcdserverpb.Cluster/MemberPromote", request, MemberPromoteResponse.parser());
  }

  public AdminCall<MemberRemoveResponse> remove(Site at, long node) {
    var request = MemberRemoveRequest.newBuilder().setID(node);
    return call(at, "etcdserverpb.Cluster/MemberRemove", request, MemberRemoveResponse.parser());
  }

  public AdminCall<MemberUpdateResponse> update(Site at, long node, String url) {
    var request = MemberUpdateRequest.newBuilder().setID(node).addPeerURLs(url);
    return call(at, "etcdserverpb.Cluster/MemberUpdate", request, MemberUpdateResponse.parser());
  }

  public AdminCall<ReplaceMemberResponse> replace(Site at, long node) {
    return replace(at, Long.toHexString(node));
  }

  public AdminCall<ReplaceMemberResponse> replace(Site at, String member) {
    var request = ReplaceMemberRequest.newBuilder().setMember(member);
    return call(at, "quorate.v1.Members/Replace", request, ReplaceMemberResponse.parser());
  }

  public AdminCall<ChangesResponse> changes(Site at) {
    var request = ChangesRequest.newBuilder();
    return call(at, "quorate.v1.Members/Changes", request, ChangesResponse.parser());
  }

  public AdminCall<InspectStatusResponse> status(Site at) {
    var request = InspectStatusRequest.newBuilder();
    return call(at, "quorate.v1.Inspect/Status", request, InspectStatusResponse.parser());
  }

  public AdminCall<SwitchGroupResponse> switchGroup(Site at, SwitchGroupRequest.Builder request) {
    return call(at, "quorate.v1.Groups/Switch", request, SwitchGroupResponse.parser());
  }

  public AdminCall<CreateGroupResponse> create(Site at, String name, String protocol) {
    return create(at, name, protocol, 0);
  }

  /// Creates a group.
  ///
  /// @param replicas the number of replicas, or 0 for a group that is not placed
  public AdminCall<CreateGroupResponse> create(
      Site at, String name, String protocol, int replicas) {
    var request = CreateGroupRequest.newBuilder().setName(name).setProtocol(protocol);
    if (replicas > 0) {
      request.getSettingsBuilder().setReplicas(replicas);
    }
    return call(at, "quorate.v1.Groups/Create", request, CreateGroupResponse.parser());
  }

  public AdminCall<ConfigureGroupResponse> setReplicas(Site at, String name, int replicas) {
    return configure(at, name, GroupSettings.newBuilder().setReplicas(replicas));
  }

  public AdminCall<ConfigureGroupResponse> configure(
      Site at, String name, GroupSettings.Builder settings) {
    var request = ConfigureGroupRequest.newBuilder().setName(name).setSettings(settings);
    return call(at, "quorate.v1.Groups/Configure", request, ConfigureGroupResponse.parser());
  }

  public AdminCall<DrainMemberResponse> drain(Site at, long node) {
    return drain(at, node, false);
  }

  public AdminCall<DrainMemberResponse> undrain(Site at, long node) {
    return drain(at, node, true);
  }

  private AdminCall<DrainMemberResponse> drain(Site at, long node, boolean undo) {
    var request = DrainMemberRequest.newBuilder().setMember(Long.toHexString(node)).setUndo(undo);
    return call(at, "quorate.v1.Members/Drain", request, DrainMemberResponse.parser());
  }

  public AdminCall<DeleteGroupResponse> delete(Site at, String name, boolean force) {
    var request = DeleteGroupRequest.newBuilder().setName(name).setForce(force);
    return call(at, "quorate.v1.Groups/Delete", request, DeleteGroupResponse.parser());
  }

  public AdminCall<PutResponse> put(Site at, String group, String key, String value) {
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value));
    return call(at, group, "etcdserverpb.KV/Put", request, PutResponse.parser());
  }

  /// Deletes all keys of a group that begin with a prefix.
  ///
  /// @param prefix the prefix, which must end with a slash
  public AdminCall<DeleteRangeResponse> deletePrefix(Site at, String group, String prefix) {
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0"));
    return call(at, group, "etcdserverpb.KV/DeleteRange", request, DeleteRangeResponse.parser());
  }

  public AdminCall<CompactionResponse> compact(Site at, String group, long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision);
    return call(at, group, "etcdserverpb.KV/Compact", request, CompactionResponse.parser());
  }

  public AdminCall<RecoverGroupResponse> recover(Site at, String name) {
    var request = RecoverGroupRequest.newBuilder().setName(name);
    return call(at, "quorate.v1.Groups/Recover", request, RecoverGroupResponse.parser());
  }

  public AdminCall<RangeResponse> get(Site at, String group, String key) {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    return call(at, group, "etcdserverpb.KV/Range", request, RangeResponse.parser());
  }

  public AdminCall<RangeResponse> readAll(Site at, String group) {
    var zero = ByteString.copyFrom(new byte[1]);
    var request = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero);
    return call(at, group, "etcdserverpb.KV/Range", request, RangeResponse.parser());
  }

  private <T> AdminCall<T> call(Site at, String method, Message.Builder request, Parser<T> parser) {
    return call(at, GroupEntry.DEFAULT, method, request, parser);
  }

  /// Starts a call at the node of a site. The call fails at once if the node is not serving, or as
  /// soon as the node crashes.
  public <T> AdminCall<T> call(
      Site at, String group, String method, Message.Builder request, Parser<T> parser) {
    var call = new AdminCall<>(parser);
    var message = request.build();
    Supplier<String> what =
        () -> "%s {%s} at %s".formatted(method, message.toString().strip().replace('\n', ' '), at);
    world.trace().line(() -> "the operator calls " + what.get());
    call.whenOver(() -> world.trace().line(() -> "%s ends: %s".formatted(what.get(), call)));
    Runnable broken = () -> call.fail(new RpcError(Code.UNAVAILABLE, "no connection"));
    if (!at.host.takesCalls()) {
      broken.run();
    } else {
      at.host.whenCrashed(broken);
      world.timeline().in(TIMEOUT, broken);
      caller.call(at.host, method, new Rpc.Metadata(false, null, null, group), message, call);
    }
    return call;
  }

  /// Runs the world until a call has ended.
  ///
  /// @throws io.quorate.simulation.checks.ViolationException if the call fails
  public <T> T await(AdminCall<T> call) {
    world.runUntil(call::isOver, MILLISECOND, TIMEOUT);
    return call.response();
  }
}
