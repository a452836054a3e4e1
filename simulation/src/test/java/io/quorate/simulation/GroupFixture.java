package io.quorate.simulation;

import static io.quorate.simulation.Scenario.SECOND;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/// Three complete nodes that support groups, and the calls that tests of groups make.
abstract class GroupFixture {
  final Scenario scenario;
  final World world;

  GroupFixture(Scenario scenario) {
    this.scenario = scenario;
    this.world = scenario.world;
  }

  @BeforeEach
  void begin() {
    scenario.begin();
    scenario.serve();
    world.run(SECOND); // until all nodes support groups
  }

  <T> PendingCall<T> call(
      int node, String group, String method, MessageLite request, Parser<T> parser) {
    var metadata = new Rpc.Metadata(false, null, null, group);
    return PendingCall.of(scenario, world.host(node), method, metadata, request, parser);
  }

  <T> T done(PendingCall<T> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    return call.response();
  }

  void create(int node, String name, String protocol) {
    var request = CreateGroupRequest.newBuilder().setName(name).setProtocol(protocol).build();
    done(call(node, "default", "quorate.v1.Groups/Create", request, CreateGroupResponse.parser()));
  }

  void delete(int node, String name) {
    var request = DeleteGroupRequest.newBuilder().setName(name).build();
    done(call(node, "default", "quorate.v1.Groups/Delete", request, DeleteGroupResponse.parser()));
  }

  List<GroupStatus> list(int node) {
    return done(call(
            node,
            "default",
            "quorate.v1.Groups/List",
            ListGroupsRequest.getDefaultInstance(),
            ListGroupsResponse.parser()))
        .getGroupsList();
  }

  void put(int node, String group, String value) {
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key"))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    done(call(node, group, "etcdserverpb.KV/Put", request, PutResponse.parser()));
  }

  PendingCall<RangeResponse> read(int node, String group) {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    return call(node, group, "etcdserverpb.KV/Range", request, RangeResponse.parser());
  }

  String get(int node, String group) {
    var found = done(read(node, group));
    return found.getCount() == 0 ? "" : found.getKvs(0).getValue().toStringUtf8();
  }

  void restartAll() {
    world.hosts().forEach(host -> host.crash(SimulatedDisk.Loss.EVERYTHING));
    scenario.begin();
    scenario.serve();
  }

  /// Proposes a command that no client can send, and leaves time to apply it.
  ///
  /// @param place the place of the group in the list of groups
  void decide(int place, CommandType type, Bytes request) {
    var group = Scenario.nodeOf(world.host(0)).groups().get(place);
    world
        .host(0)
        .onLoop(() -> group.propose(Command.of(type, request).encode(), Scenario.NOBODY_WAITS));
    world.run(SECOND / 2);
  }
}
