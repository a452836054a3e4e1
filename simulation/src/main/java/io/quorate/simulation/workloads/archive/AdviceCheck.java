package io.quorate.simulation.workloads.archive;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.replay.Changes;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.storage.mvcc.KeyRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Writes to a group that is deleted and created again under the same name. For each change,
/// `quorate backup changes` prints the id of a moment to restore. This class checks that restoring
/// that id gives the state just before the change.
final class AdviceCheck {
  private static final String GROUP = "reused";
  private static final int CHECKED_CHANGES = 12;
  private static final long SECOND = 1_000_000_000;

  private final SimulatedCluster cluster;
  private final World world;
  private final Caller caller;
  private final Draw draw;

  /// The keys of the group before each acknowledged change, indexed by the text that [#describe]
  /// gives the change. Each key is put once, and deleted at most once.
  private final Map<String, List<String>> keysBefore = new TreeMap<>();

  private final Deque<String> undeleted = new ArrayDeque<>();
  private int puts;

  AdviceCheck(SimulatedCluster cluster, Draw draw) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.caller = cluster.root;
    this.draw = draw;
  }

  void begin(long until) {
    cluster.checker.allowDeletions(Node.DEFAULT_GROUP + cluster.groups().size());
    var timeline = world.timeline();
    timeline.repeat(timeline.now(), until, () -> draw.below(SECOND / 4), this::act);
  }

  private void act() {
    var host = draw.pick(world.hosts());
    if (draw.chance(0.2)) {
      var create = CreateGroupRequest.newBuilder().setName(GROUP).build();
      send(host, GroupsGrpc.getCreateMethod().getFullMethodName(), create);
    } else if (draw.chance(0.1)) {
      var delete = DeleteGroupRequest.newBuilder().setName(GROUP).build();
      send(host, GroupsGrpc.getDeleteMethod().getFullMethodName(), delete);
    } else if (!undeleted.isEmpty() && draw.chance(0.4)) {
      var key = undeleted.removeLast();
      var delete = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
      change(host, describe(true, key), RequestOp.newBuilder().setRequestDeleteRange(delete));
    } else {
      var key = "key" + puts++;
      undeleted.add(key);
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
      change(host, describe(false, key), RequestOp.newBuilder().setRequestPut(put));
    }
  }

  private void send(SimulatedHost host, String method, MessageLite request) {
    caller.call(host, method, Rpc.Metadata.NONE, request, Rpc.Reply.of(_ -> {}, _ -> {}));
  }

  private static String describe(boolean isDelete, String key) {
    return (isDelete ? "delete of " : "put of ") + key;
  }

  /// Changes the group in a transaction that first reads all keys, in order to learn the state just
  /// before the change.
  private void change(SimulatedHost host, String description, RequestOp.Builder change) {
    var any = ByteString.copyFrom(new byte[1]);
    var read = RangeRequest.newBuilder().setKey(any).setRangeEnd(any);
    var request =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(read))
            .addSuccess(change);
    caller
        .in(GROUP)
        .call(
            host,
            "KV/Txn",
            request.build(),
            answer -> {
              var response = SimulatedCommand.parse(TxnResponse.parser(), answer);
              keysBefore.put(description, keys(response.getResponses(0).getResponseRange()));
            });
  }

  private static List<String> keys(RangeResponse found) {
    return found.getKvsList().stream().map(each -> each.getKey().toStringUtf8()).toList();
  }

  void check(SimulatedBackup backup) throws IOException {
    var changes = new ArrayList<Changes.Change>();
    var query = new Changes.Query(GROUP, List.of(KeyRange.ALL), 0, Long.MAX_VALUE);
    try {
      Changes.find(backup.ports(), backup.catalog(), query, changes::add);
    } catch (ArchiveException e) {
      return; // The retention policy has deleted all restore points at which the group existed.
    }
    if (changes.stream().map(each -> each.groupBefore().group()).distinct().count() > 1) {
      world.coverage().record("archived groups share a name");
    }
    for (int i = 0; i < CHECKED_CHANGES && !changes.isEmpty(); i++) {
      check(backup, changes.remove(draw.below(changes.size())));
    }
  }

  private void check(SimulatedBackup backup, Changes.Change change) throws IOException {
    var key = new String(change.key().toArray(), StandardCharsets.UTF_8);
    var description = describe(change.kind() == Changes.Kind.DELETE, key);
    var expected = keysBefore.get(description);
    try (var extraction = backup.extract(change.groupBefore())) {
      var restored = keys(requireNonNull(SimulatedBackup.restore(extraction, 0).get(GROUP)));
      ViolationException.check(
          expected == null || restored.equals(expected),
          "B4",
          "the advice for the %s gives %s instead of %s",
          description,
          restored,
          expected);
    }
    try (var extraction = backup.extract(change.allBefore())) {
      var group =
          extraction.replay().named().stream()
              .filter(each -> each.number() == change.groupBefore().group())
              .findFirst();
      ViolationException.check(
          group.isEmpty() || group.get().store().revision() <= change.groupBefore().revision(),
          "B4",
          "the advice for all groups gives a state after the %s",
          description);
    }
    world.coverage().record("advised moment restored");
  }
}
