package io.quorate.simulation.lab;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.node.Node;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.lab.Clients.Request;
import io.quorate.store.command.GroupEntry;

/// Two transactions across the groups `default` and `stock`. The first group is their coordinator.
/// Its leader runs the two-phase commit, and is killed in the middle of it.
final class TransactionScript {
  private static final String STOCK = "stock";
  private static final int STOCK_NUMBER = Node.DEFAULT_GROUP + 1;
  private static final int TTL = 600;

  private final Stage stage;

  /// The nodes that hold the entry at which the leader is killed.
  private int holders;

  TransactionScript(Stage stage) {
    this.stage = stage;
  }

  void begin() {
    stage.recorder.names.nameGroup(STOCK_NUMBER, STOCK);
    var create =
        new Request<>(
            "create the group " + STOCK,
            "quorate.v1.Groups/Create",
            Rpc.Metadata.NONE,
            CreateGroupRequest.newBuilder().setName(STOCK).setProtocol(stage.protocol).build(),
            CreateGroupResponse.parser(),
            created -> "created");
    var grant =
        new Request<>(
            "grant a lease",
            "etcdserverpb.Lease/LeaseGrant",
            Rpc.Metadata.NONE,
            LeaseGrantRequest.newBuilder().setTTL(TTL).build(),
            LeaseGrantResponse.parser(),
            lease -> "granted");
    stage.at(
        -2_500,
        () ->
            stage.clients.send(
                0,
                create,
                created -> stage.clients.send(0, grant, lease -> openSession(lease.getID()))));
  }

  private void openSession(long lease) {
    var open =
        new Request<>(
            "open a session",
            "quorate.v1.Sessions/Open",
            Rpc.Metadata.NONE,
            OpenSessionRequest.newBuilder().setLeaseId(lease).build(),
            OpenSessionResponse.parser(),
            opened -> "opened");
    stage.clients.send(0, open, opened -> play(SessionId.parse(opened.getSession())));
  }

  private void play(SessionId session) {
    stage.at(
        50,
        () -> {
          stage.note(
              "A transaction writes a key in each group. The group default is its coordinator, and"
                  + " its leader will die as soon as the group stock has prepared.");
          commit(session, 1, "a", STOCK_NUMBER, "txn prepare");
        });
    stage.at(6_500, () -> stage.perform(new Action.Heal()));
    stage.at(
        8_000,
        () -> {
          stage.note(
              "A second transaction gets further. This time the leader dies when a quorum holds the"
                  + " decision, and before the group stock receives it.");
          commit(session, 2, "b", Node.DEFAULT_GROUP, "txn decide");
        });
  }

  /// Commits a write of the key in both groups, and kills its node when a quorum holds an entry.
  private void commit(SessionId session, long number, String key, int group, String entry) {
    int node = stage.leader();
    holders = 0;
    stage.recorder.whenStored((in, text) -> {
      if (in == group && text.startsWith(entry) && ++holders > stage.cluster.nodes() / 2) {
        stage.recorder.whenStored((anyGroup, anyText) -> {});
        stage.after(0, () -> kill(node, key));
      }
    });
    var write = RequestOp.newBuilder().setRequestPut(Clients.putOf(key, "1"));
    stage.clients.send(
        node,
        new Request<>(
            "commit %s=1 in default and in %s".formatted(key, STOCK),
            "quorate.v1.Transactions/Commit",
            new Rpc.Metadata(false, null, new SessionId.Sequence(session, number, 0), null),
            CommitRequest.newBuilder()
                .addParts(GroupPart.newBuilder().setGroup(GroupEntry.DEFAULT).addWrites(write))
                .addParts(GroupPart.newBuilder().setGroup(STOCK).addWrites(write))
                .build(),
            CommitResponse.parser(),
            response -> response.getCommitted() ? "committed" : "aborted"));
  }

  private void kill(int node, String key) {
    stage.perform(new Action.Crash(node));
    stage.after(
        500,
        () -> {
          stage.note(
              "Clients read the key in both groups. In stock it is locked until that group has"
                  + " asked the coordinator for the outcome. Both answers must agree.");
          var get = Clients.get(key, Consistency.LINEARIZABLE);
          stage.clients.send(stage.next(node, 1), get.in(GroupEntry.DEFAULT));
          stage.clients.send(stage.next(node, 1), get.in(STOCK));
        });
  }
}
