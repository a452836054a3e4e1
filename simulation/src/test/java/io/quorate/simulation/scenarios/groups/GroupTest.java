package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmResponse;
import io.quorate.api.AlarmType;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.quorate.AwaitRequest;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.PlaceResponse;
import io.quorate.api.quorate.QueueRange;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Group;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.replica.Replica;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupDeletion;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests groups beside `default` with complete nodes.
class GroupTest extends GroupFixture {
  GroupTest() {
    super(Scenario.ofThree(Raft.PROTOCOL));
  }

  @Test
  void eachGroupHasDataAndAProtocolOfItsOwn() {
    create(0, "orders", "paxos");
    create(1, "stock", "zab");
    put(0, "default", "a");
    put(1, "orders", "b");
    put(2, "stock", "c");
    restartAll();
    for (int node = 0; node < 3; node++) {
      assertThat(List.of(get(node, "default"), get(node, "orders"), get(node, "stock")))
          .containsExactly("a", "b", "c");
    }
    assertThat(list(0))
        .extracting(GroupStatus::getName, GroupStatus::getProtocol)
        .hasToString("[(\"default\", \"raft\"), (\"orders\", \"paxos\"), (\"stock\", \"zab\")]");
  }

  @Test
  void nodeWithoutAQuorumListsWhatItKnows() {
    create(0, "big", "paxos");
    var raise =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(1)
            .setAlarm(AlarmType.NOSPACE)
            .build();
    done(call(0, "big", "etcdserverpb.Maintenance/Alarm", raise, AlarmResponse.parser()));
    world.host(1).crash(SimulatedDisk.Loss.EVERYTHING);
    world.host(2).crash(SimulatedDisk.Loss.EVERYTHING);
    world.run(10 * SECOND);
    var request = ListGroupsRequest.newBuilder().setSerializable(true).build();
    var groups =
        done(call(0, "default", "quorate.v1.Groups/List", request, ListGroupsResponse.parser()))
            .getGroupsList();
    assertThat(groups).extracting(GroupStatus::getName).containsExactly("default", "big");
    assertThat(groups.get(0).getAlarmsList()).isEmpty();
    assertThat(groups.get(1).getAlarmsList())
        .containsExactly(
            AlarmMember.newBuilder().setMemberID(1).setAlarm(AlarmType.NOSPACE).build());
  }

  @Test
  void leadersAreSpreadWithoutAnElection() {
    create(0, "a", "paxos");
    create(0, "b", "paxos");
    create(0, "c", "zab");
    world.run(SECOND / 10);
    assertThat(list(0).stream().skip(1).map(GroupStatus::getLeaderNodeId).distinct()).hasSize(3);
  }

  @Test
  void nodeThatWasDownOpensTheGroupLater() {
    world.host(2).crash(SimulatedDisk.Loss.EVERYTHING);
    create(0, "orders", "zab");
    put(0, "orders", "new");
    world.host(2).start();
    scenario.serve();
    world.run(2 * SECOND);
    assertThat(get(2, "orders")).isEqualTo("new");
  }

  /// The new group takes no command before it has raised its feature level.
  @Test
  void groupCreatedWhileANodeIsDownCanBeDeleted() {
    world.host(2).crash(SimulatedDisk.Loss.EVERYTHING);
    create(0, "orders", "zab");
    put(0, "orders", "new");
    delete(0, "orders");
    assertThat(list(1)).extracting(GroupStatus::getName).containsExactly("default");
  }

  @Test
  void unknownGroupIsRefused() {
    var call = read(1, "nowhere");
    scenario.until(call::isAnswered, 20 * SECOND);
    assertThat(call.error()).startsWith("5 quorate: there is no group \"nowhere\"");
  }

  /// Nodes crash while the groups write their checkpoints into a new segment.
  @Test
  @Tag("slow")
  void sleepingGroupsSurviveNewJournalSegments() {
    for (int i = 0; i < 40; i++) {
      create(0, "g" + i, i % 2 == 0 ? "paxos" : "zab");
      put(0, "g" + i, "value " + i);
    }
    for (int round = 0; round < 6; round++) {
      world.run(8 * SECOND);
      var groups = Scenario.nodeOf(world.host(0)).groups();
      assertThat(groups.stream().filter(each -> each.replica().isAsleep()).count())
          .as("sleeping groups; a few may just be changing their leader")
          .isGreaterThan(30);
      for (int i = 0; i < 75; i++) {
        put(0, "default", "x".repeat(3_000)); // a segment has 64 KiB
        if (i < 40) {
          put(1, "g" + (39 - i), "value " + (39 - i)); // wakes it, perhaps before its checkpoint
        }
      }
      world.run(round * SECOND / 500);
      restartAll();
      for (int i = round % 4; i < 40; i += 4) {
        assertThat(get(round % 3, "g" + i)).isEqualTo("value " + i);
      }
    }
    world.run(20 * SECOND);
    put(0, "default", "last");
    assertThat(world.host(0).disk().files("journal"))
        .as("old segments are deleted")
        .hasSizeLessThan(6);
  }

  /// The commands that wait for a result on a node.
  @Test
  void groupsShareTheMemoryForRequests() {
    for (int i = 0; i < 20; i++) {
      create(0, "g" + i, "paxos");
    }
    world.run(SECOND);
    scenario.cutOff(world.host(0));
    world.run(5 * SECOND);
    var taken = new ArrayList<Integer>();
    var command = Bytes.of(new byte[64 << 10]);
    var node = Scenario.nodeOf(world.host(0));
    world.host(0).onLoop(() -> node.groups().forEach(group -> taken.add(fill(group, command))));
    world.run(SECOND / 100);
    assertThat(taken).hasSize(21).allMatch(each -> each > 0);
    assertThat(taken.getFirst()).as("a single busy group").isGreaterThan(64 << 4);
    assertThat(taken.stream().mapToInt(Integer::intValue).sum()).isLessThan(170 << 4);
    world.run(20 * SECOND); // all have failed
    world.host(0).onLoop(() -> taken.add(fill(node.groups().getLast(), command)));
    world.run(SECOND / 100);
    assertThat(taken.getLast()).isEqualTo(taken.getFirst());
  }

  /// The entries that the leaders on a node cannot decide, because the other nodes are cut off.
  @Test
  void groupsShareTheMemoryForUndecidedEntries() {
    for (int i = 0; i < 20; i++) {
      create(0, "g" + i, i % 2 == 0 ? "paxos" : "zab");
    }
    world.run(SECOND);
    var node = Scenario.nodeOf(world.host(0));
    scenario.cutOff(world.host(0));
    var command = Bytes.of(new byte[4_000]);
    for (int i = 0; i < 40; i++) {
      world
          .host(0)
          .onLoop(() -> node.groups().forEach(group -> propose(group, command, new ArrayList<>())));
      world.run(SECOND / 500);
    }
    var undecided =
        node.groups().stream().map(Group::replica).map(Replica::undecidedBytes).toList();
    assertThat(undecided).filteredOn(each -> each > 0).hasSizeGreaterThan(5);
    assertThat(undecided.stream().mapToLong(Long::longValue).sum())
        .as("up to 100,000 in each group, and 400,000 in all")
        .isBetween(200_000L, 400_000L);
  }

  /// @return the number of commands that the group took
  private static int fill(Group<Outcome> group, Bytes command) {
    var refused = new ArrayList<CallFailure>();
    int taken = 0;
    while (taken < 10_000) {
      propose(group, command, refused);
      if (!refused.isEmpty()) {
        assertThat(refused).containsExactly(CallFailure.TOO_MANY_REQUESTS);
        return taken;
      }
      taken++;
    }
    return taken;
  }

  private static void propose(Group<Outcome> group, Bytes command, List<CallFailure> failures) {
    group.propose(
        command,
        new Callback<>() {
          @Override
          public void onResult(Outcome result) {}

          @Override
          public void onFailure(CallFailure why) {
            failures.add(why);
          }
        });
  }

  /// A client keeps its calls to a deleted group open, and sends more requests on them.
  @Test
  void openCallsOfADeletedGroupDoNotStopANode() {
    scenario.checkCorruption(SECOND);
    restartAll();
    create(0, "orders", "paxos");
    put(0, "orders", "old");
    var await =
        AwaitRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key"))
            .setCreated(100)
            .setRange(QueueRange.newBuilder().setKey(ByteString.copyFromUtf8("key")))
            .setWaitMillis(30_000)
            .build();
    var waiting = call(1, "orders", "quorate.v1.Queues/Await", await, PlaceResponse.parser());
    var watch = new ArrayList<StreamRpc.Requests>();
    var metadata = new Rpc.Metadata(false, null, null, "orders");
    world
        .host(1)
        .onLoop(() ->
            watch.add(
                scenario.open(
                    world.host(1), "etcdserverpb.Watch/Watch", metadata, new IgnoredResponses())));
    delete(0, "orders");
    world.run(5 * SECOND);
    var create =
        WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).setStartRevision(1);
    var request = WatchRequest.newBuilder().setCreateRequest(create).build();
    world.host(1).onLoop(() -> watch.getFirst().onRequest(Bytes.of(request.toByteArray())));
    world.run(60 * SECOND);
    assertThat(waiting.error()).isNotNull();
    assertThat(world.hosts()).allMatch(SimulatedHost::isUp);
    assertThat(get(1, "default")).isEmpty();
  }

  /// A periodic check would otherwise run forever, and keep the deleted group's store in memory.
  @Test
  void delayedActionsEndWithTheirGroup() {
    create(0, "orders", "paxos");
    put(0, "orders", "a"); // the node has opened the group
    var node = Scenario.nodeOf(world.host(0));
    var ran = new ArrayList<String>();
    world
        .host(0)
        .onLoop(() ->
            node.groups()
                .forEach(each -> {
                  var name = each == node.group() ? "default" : "orders";
                  node.after(each, SECOND, () -> ran.add(name + " early"));
                  node.after(each, 20 * SECOND, () -> ran.add(name + " late"));
                }));
    world.run(2 * SECOND);
    delete(0, "orders");
    world.run(20 * SECOND);
    assertThat(ran).containsExactlyInAnyOrder("default early", "orders early", "default late");
  }

  private static final class IgnoredResponses implements StreamRpc.Responses {
    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(Bytes response) {}

    @Override
    public void complete() {}

    @Override
    public void fail(RpcError why) {}
  }

  /// A node crashes at any moment of a deletion. Afterwards the group is gone, and a new one with
  /// the same name is empty.
  @Test
  void deletionSurvivesCrashes() {
    for (int operations = 0; operations < 40; operations += 3) {
      create(0, "orders", operations % 2 == 0 ? "zab" : "paxos");
      put(0, "orders", "old");
      world.host(2).crashAfter(operations, SimulatedDisk.Loss.EVERYTHING);
      delete(0, "orders");
      world.run(SECOND);
      world.host(2).crash(SimulatedDisk.Loss.EVERYTHING);
      world.host(2).start();
      world.run(2 * SECOND);
      scenario.serve();
      create(1, "orders", "zab");
      assertThat(get(2, "orders")).as("after %s operations", operations).isEmpty();
      delete(1, "orders");
      assertThat(list(2)).hasSize(1);
    }
    restartAll();
    assertThat(list(1)).hasSize(1);
  }

  /// The engine has no log of its own, so a crash undoes a removal that it has not flushed.
  @Test
  void dataOfADeletedGroupDoNotReturnAfterACrash() {
    for (var name : List.of("before", "deleted", "after")) {
      create(0, name, "paxos");
      put(0, name, name);
    }
    fillSegments();
    delete(0, "deleted");
    fillSegments();
    restartAll();
    put(0, "before", "new");
    fillSegments(); // makes the engine durable

    assertThat(List.of(get(1, "before"), get(1, "after"))).containsExactly("new", "after");
    for (var host : world.hosts()) {
      host.crash(SimulatedDisk.Loss.EVERYTHING);
      assertThat(scenario.storage(host, Scenario.FIRST_GROUP + 1).list()).isEmpty();
    }
  }

  private void fillSegments() {
    for (int i = 0; i < 150; i++) {
      put(0, "default", "x".repeat(3_000));
      world.run(SECOND / 500);
    }
  }

  @Test
  void deletionFinishesAfterACrashBetweenItsSteps() {
    create(0, "orders", "paxos");
    world.run(3 * SECOND);
    decide(1, TransactionCommands.CLOSE, Bytes.EMPTY);
    assertThat(list(0)).hasSize(2);
    restartAll();
    world.run(5 * SECOND);
    assertThat(list(0)).hasSize(1);
  }

  @Test
  void lateDeletionSparesANewGroupWithTheSameName() {
    create(0, "orders", "paxos");
    delete(0, "orders");
    create(0, "orders", "paxos");
    put(0, "orders", "new");
    var late = GroupDeletion.CODEC.encode(new GroupDeletion("orders", Scenario.FIRST_GROUP));
    decide(0, GroupChanges.DELETE, late);
    assertThat(get(1, "orders")).isEqualTo("new");
  }
}
