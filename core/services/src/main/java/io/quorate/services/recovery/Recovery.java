package io.quorate.services.recovery;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.RecoverGroupRequest;
import io.quorate.api.quorate.RecoverGroupResponse;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.commit.LastTransactions;
import io.quorate.services.commit.Participants;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.state.snapshot.RecoveredParts;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RevisionFloor;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One attempt to recover a group from the replica on this node. It ends the replica's
/// transactions, and restores its snapshot as a new group. Only the last step touches the old
/// group, so a failed attempt can be repeated.
final class Recovery {

  private static final RpcError GONE =
      RpcError.of(
          Failure.OVERTAKEN,
          "quorate: the chosen replica has left its group, or the group was deleted: see quorate"
              + " status");

  /// The services of the node that a recovery uses.
  ///
  /// @param served the group `default`
  /// @param clientApi gives the methods as clients call them
  record Ports(
      ServedGroup served,
      GroupRegistry groups,
      Participants participants,
      OtherNodes others,
      Supplier<RpcMethods> clientApi) {}

  private final Ports ports;
  private final ServedGroup survivor;
  private final RecoverGroupRequest request;
  private final Rpc.Reply reply;
  private final LastState state;
  private final RestoreCalls restore;
  private final RecoverGroupResponse.Builder response = RecoverGroupResponse.newBuilder();

  /// The applied index of the surviving replica. The open transactions that the recovery ends, and
  /// the snapshot that it restores, must both come from the state at this index.
  private final long applied;

  /// The parts of the restored data that wait to be sent to the new group.
  private final Queue<Bytes> unsent = new ArrayDeque<>();

  private @Nullable StoreSnapshot snapshot;
  private boolean isOver;

  Recovery(
      Ports ports,
      ServedGroup survivor,
      Rpc.Metadata metadata,
      RecoverGroupRequest request,
      Rpc.Reply reply) {
    this.ports = ports;
    this.survivor = survivor;
    this.request = request;
    this.reply = reply;
    this.state = new LastState(survivor);
    this.restore =
        new RestoreCalls(ports.served.node(), ports.clientApi.get(), metadata, this::fail);
    this.applied = survivor.group().replica().applied();
  }

  static RpcError needless(String name) {
    return RpcError.of(
        Failure.WRONG_STATE,
        "quorate: group %s needs no recovery, because a quorum of its voters is up: see quorate status --group %s"
            .formatted(name, name));
  }

  /// Begins the recovery, or only reports what it would keep if the request is a dry run.
  ///
  /// @param attempt counts the recoveries since the start of this node
  void begin(Census census, long attempt) {
    if (!mayContinue(census)) {
      return;
    }
    var node = ports.served.node();
    response
        .setNodeId(node.id())
        .setNodeName(node.members().label(node.id()))
        .setKeptRevision(survivor.store().revision());
    census.missing(era()).forEach(each -> response.addMissingVoters(node.members().label(each)));
    if (request.getDryRun()) {
      complete();
      return;
    }
    reply.whenCancelled(() -> fail(RpcError.of(CallFailure.STOPPED)));
    var directory = "recovery-%s-%s".formatted(node.incarnation(), attempt);
    state.open(directory, () -> fail(GONE), store -> endTransactions(store, census));
  }

  private void endTransactions(KvStore store, Census census) {
    response.setKeptRevision(store.revision());
    log("recovering from the replica on this node, at revision " + store.revision());
    new LastTransactions(
            survivor, ports.groups, ports.participants, group -> survivorsIfLost(group, census))
        .end(store.transactions(), committed -> takeSnapshot(store, committed), this::fail);
  }

  /// The newest known era of the group. The replica may know an era that the directory has not
  /// confirmed, or the reverse.
  private Era era() {
    var own = survivor.group().replica().era();
    var confirmed = confirmed(survivor.number());
    return confirmed != null && confirmed.number() > own.number() ? confirmed : own;
  }

  /// The confirmed era of a group; null if the group is deleted.
  private @Nullable Era confirmed(int group) {
    var store = ports.served.store();
    var entry = store.groups().numbered(group);
    return entry == null ? null : store.plan().confirmed(entry);
  }

  private LastTransactions.@Nullable Survivors survivorsIfLost(int group, Census census) {
    var era = confirmed(group);
    if (era == null || census.hasQuorum(era)) {
      return null;
    }
    var nodes = census.survivors(group);
    return new LastTransactions.Survivors(
        ports.groups.numbered(group),
        nodes.stream()
            .filter(each -> each != ports.served.node().id())
            .map(ports.others::only)
            .toList());
  }

  /// Returns whether the recovery may continue. It fails the call if the group is deleted or has a
  /// quorum again, or if the surviving replica has applied further entries during the recovery.
  private boolean mayContinue(Census census) {
    if (confirmed(survivor.number()) == null) {
      fail(RpcError.of(Failure.REPLACED_MEANWHILE));
    } else if (census.hasQuorum(era())) {
      fail(needless(survivor.name()));
    } else if (survivor.group().replica().applied() != applied) {
      fail(
          RpcError.of(
              Failure.OVERTAKEN,
              "quorate: the replica of group %s has applied further entries during the recovery: repeat the command"
                  .formatted(survivor.name())));
    }
    return !isOver;
  }

  /// Takes a snapshot of the surviving replica, and restores it as a new group. The restore begins
  /// only after the snapshot's size is measured, because measuring may take so long that a restore
  /// without data would time out.
  private void takeSnapshot(KvStore store, List<Request.Txn> committed) {
    if (isOver || survivor.group().isStopped()) {
      fail(GONE);
      return;
    }
    var parts = new RecoveredParts(committed, unsent::add);
    store.snapshot(
        ports.served.node().members().cluster(),
        taken -> {
          if (isOver) {
            taken.close();
            return;
          }
          snapshot = taken;
          taken.measure(
              () -> restore.begin(survivor.name(), survivor.number(), () -> copy(taken, parts)));
        });
  }

  private void copy(StoreSnapshot from, RecoveredParts to) {
    from.next(chunk -> {
      try {
        to.add(chunk.bytes());
        if (chunk.last()) {
          response.setRevision(to.finish(endOf(to.revisions())));
        }
      } catch (MalformedException e) {
        fail(
            RpcError.of(
                Failure.REPLICA_DAMAGED,
                "quorate: the replica on %s is damaged (%s): choose another one, or restore a snapshot"
                    .formatted(response.getNodeName(), e.getMessage())));
        return;
      }
      sendParts(chunk.last() ? this::finish : () -> copy(from, to));
    });
  }

  private LoadPart.End endOf(Meta.Revisions kept) {
    if (request.getBumpRevision() > 0 || request.getKeepRevisions()) {
      return LoadPart.End.bumped(kept, request.getBumpRevision());
    }
    long now = ports.served.node().wallMillis();
    RevisionFloor.warning(kept.newest(), now).ifPresent(this::log);
    // The revisions of the undecided entries become a revision gap, because the lost voters may
    // have decided other entries in their place.
    var doubtful = kept.openGapAfter(survivor.store().revision());
    return LoadPart.End.atFloor(doubtful, kept.newest(), now);
  }

  private void sendParts(Runnable then) {
    var part = unsent.poll();
    if (part == null) {
      then.run();
    } else {
      restore.send(part, () -> sendParts(then));
    }
  }

  /// Checks the quorum again, and then finishes the restore. The missing nodes may have returned
  /// during the copy, and have acknowledged further writes.
  private void finish() {
    ports.others.count(census -> {
      if (mayContinue(census)) {
        restore.finish(() -> {
          log("recovered, and continues at revision " + response.getRevision());
          complete();
        });
      }
    });
  }

  private void log(String text) {
    ports.served.node().log(GroupEntry.logLine(survivor.name(), text));
  }

  private void complete() {
    end();
    reply.complete(response.setHeader(ports.served.header(ports.served.store().revision())));
  }

  private void fail(RpcError why) {
    if (!isOver) {
      end();
      restore.cancel();
      reply.fail(why);
    }
  }

  private void end() {
    isOver = true;
    if (snapshot != null) {
      snapshot.close();
    }
    state.close();
  }
}
