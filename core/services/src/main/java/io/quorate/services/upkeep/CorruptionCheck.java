package io.quorate.services.upkeep;

import static java.util.Objects.requireNonNullElse;

import io.quorate.consensus.ReplicaId;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.peers.NodeApi.PieceAnswer;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.hash.Piece;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds replicas whose data differ, and raises the alarm `CORRUPT` for them (etcd-M9).
///
/// The leader goes through the store in [Piece]s, and compares the hashes of the voters for each. A
/// replica reads each piece from its present state, so the check keeps no dead file and no
/// compacted history. [ReplicaHashes] sets the pace. A voter that gives no hash, for example
/// because it is down, is left out for that piece.
public final class CorruptionCheck {
  /// The member id that a `CORRUPT` alarm carries if it is unknown which node is corrupt (etcd-M9).
  static final long UNKNOWN_MEMBER = 0;

  /// How long the leader waits for the hashes of a piece.
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  /// The maximum number of times that one [Piece] of the store is read to compare its hashes. A
  /// piece is read again if a compaction comes between the reads of the replicas.
  private static final int ATTEMPTS = 3;

  /// One attempt to compare the hashes that the voters compute for one piece of the store.
  private final class Round {
    private final Piece piece;
    private final int attempt;
    private final Runnable onEnd;
    private final Map<Long, PieceAnswer> answers = new TreeMap<>();
    private boolean isOver;

    /// Creates an attempt to compare the voters' hashes of one piece of the store.
    ///
    /// @param onEnd runs when the whole check has ended, or when this node cannot continue it
    Round(Piece piece, int attempt, Runnable onEnd) {
      this.piece = piece;
      this.attempt = attempt;
      this.onEnd = onEnd;
    }

    void begin() {
      if (!group.isLeader()) {
        onEnd.run();
        return;
      }
      node.after(group, PATIENCE_NANOS, this::end);
      Countdown.forAll(List.copyOf(group.replica().voters()), this::ask, this::end);
    }

    private void ask(ReplicaId voter, Runnable done) {
      Consumer<PieceAnswer> then =
          answer -> {
            answers.put(voter.node(), answer);
            done.run();
          };
      if (voter.node() == node.id()) {
        own.hash(served, piece, done, then);
      } else if (node.isReachable(voter.node())) {
        var request = new NodeApi.PieceRequest(group.number(), piece);
        NodeApi.HASH_PIECE.call(
            forwarder.only(voter.node()), group.number(), request, _ -> done.run(), then);
      } else {
        done.run();
      }
    }

    private void end() {
      if (isOver || group.isStopped()) {
        return;
      }
      isOver = true;
      var here = answers.get(node.id());
      var next = here == null ? null : compare(here.hash());
      if (next == null) {
        onEnd.run();
      } else {
        long rest = answers.values().stream().mapToLong(PieceAnswer::restNanos).max().orElse(0);
        node.after(group, rest, next::begin);
      }
    }

    /// Compares the voters' hashes of this piece, and raises the alarm if they differ.
    ///
    /// @return the next comparison to make; null at the end of the check
    private @Nullable Round compare(Piece.Hash here) {
      var byHash = new LinkedHashMap<Piece.Hash, List<Long>>();
      answers.forEach((id, answer) -> {
        if (answer.hash().compacted() == here.compacted()) {
          byHash.computeIfAbsent(answer.hash(), _ -> new ArrayList<>()).add(id);
        }
      });
      if (byHash.values().stream().mapToInt(List::size).sum() < answers.size()
          && attempt < ATTEMPTS) {
        return new Round(piece, attempt + 1, onEnd);
      } else if (byHash.size() > 1) {
        onDifference(byHash.values(), piece.mod());
        return null;
      }
      var next = here.next();
      return next == null ? null : new Round(next, 1, onEnd);
    }
  }

  private final Node<Outcome> node;
  private final ServedGroup served;
  private final Group<Outcome> group;
  private final KvStore store;
  private final Forwarder forwarder;
  private final ReplicaHashes own;

  public CorruptionCheck(ServedGroup served, Forwarder forwarder, ReplicaHashes own) {
    this.node = served.node();
    this.served = served;
    this.group = served.group();
    this.store = served.store();
    this.forwarder = forwarder;
    this.own = own;
  }

  /// Schedules the corruption check to run again and again.
  ///
  /// @param intervalNanos the time between the end of a check and the start of the next one
  public void addTo(GroupTasks tasks, long intervalNanos) {
    tasks.whenever(
        () -> true,
        done ->
            node.after(
                group,
                intervalNanos,
                () -> new Round(firstPiece(), 1, () -> done.after(0)).begin()));
  }

  /// Returns the piece (a bounded part of the store) with which a check begins or continues. While
  /// the group follows an etcd, the check ends at the last complete revision, because replicas may
  /// have different parts of the newest one.
  private Piece firstPiece() {
    var following = store.following();
    long last =
        following.phase().isClosed() ? following.position().completeRevision() : store.revision();
    return requireNonNullElse(
        served.checkProgress().next(),
        Piece.first(store.compacted(), last, store.limits().checkPieceBytes()));
  }

  /// Raises the alarm `CORRUPT` after the hashes of a piece have differed. A replica counts as
  /// corrupt if it differs from a majority of the voters.
  ///
  /// @param equal the nodes, grouped by the hash that they have reported
  private void onDifference(Collection<List<Long>> equal, long revision) {
    served.checkProgress().onDifference();
    if (equal.removeIf(same -> same.size() > group.replica().voters().size() / 2)) {
      equal.forEach(same -> same.forEach(id -> raiseAlarm(id, revision)));
    } else {
      raiseAlarm(UNKNOWN_MEMBER, revision);
    }
  }

  private void raiseAlarm(long corrupt, long revision) {
    if (store.alarms().raised().contains(new Alarm(corrupt, Alarm.CORRUPT))) {
      return;
    }
    var suspect =
        corrupt == UNKNOWN_MEMBER
            ? "the nodes hold different data"
            : "the data of node %x differ from those of most nodes".formatted(corrupt);
    served.log(
        "%s from revision %s on: the alarm CORRUPT is raised, and writes are refused; what to do: docs/reliability.md"
            .formatted(suspect, revision));
    var raise =
        new Request.ChangeAlarm(Request.ChangeAlarm.Action.ACTIVATE, corrupt, Alarm.CORRUPT);
    group.propose(Command.ofNode(Alarms.CHANGE, raise.encode()).encode(), Callback.ignored());
  }
}
