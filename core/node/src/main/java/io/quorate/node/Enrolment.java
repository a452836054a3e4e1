package io.quorate.node;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskId;
import io.quorate.journal.Identity;
import io.quorate.node.peers.Join;
import io.quorate.node.peers.Peers;
import io.quorate.node.settings.NodePorts;
import io.quorate.node.settings.NodeSettings;
import io.quorate.replica.ports.Setbacks;
import java.util.ArrayList;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Gets a node its node id and cluster id. A founder has them from its flags. Any other node asks a
/// running cluster to let it join, and starts again with the ids in the answer.
final class Enrolment {
  private static final long FIRST_PAUSE_NANOS = 250_000_000;

  /// The longest pause between two requests to join the cluster. It is short, because the operator
  /// who has added the node is waiting for it.
  private static final long LAST_PAUSE_NANOS = 1_000_000_000;

  /// The time after which a joining node also asks the nodes that connect to it, if the nodes that
  /// its flags name stay silent. The named nodes may have left the cluster. The connecting nodes
  /// may belong to another cluster, so they are not asked from the start.
  private static final long SILENCE_NANOS = 2_000_000_000;

  private final NodeSettings settings;
  private final NodePorts ports;
  private final Peers peers;
  private final Scheduler scheduler;
  private final Runnable onJoined;

  /// The answers to join requests that are already logged. They are remembered because the same
  /// answers come again and again.
  private final Set<String> logged = new TreeSet<>();

  private Join.@Nullable Accepted accepted;
  private boolean isWithoutIds;
  private boolean isAsking;
  private boolean isOver;

  /// The time since which the members at known addresses have been silent: the time of their last
  /// answer, or, before any answer, the time at which this node began to ask to join.
  private long silentSince;

  private String lastAnswer =
      "no node has answered yet: check --initial-cluster, and that its other nodes are up";

  /// Creates the enrolment of a node.
  ///
  /// @param onJoined runs when the new ids are durable
  Enrolment(
      NodeSettings settings, NodePorts ports, Peers peers, Scheduler scheduler, Runnable onJoined) {
    this.settings = settings;
    this.ports = ports;
    this.peers = peers;
    this.scheduler = scheduler;
    this.onJoined = onJoined;
  }

  /// Reads or creates the identity of the data directory.
  ///
  /// @throws ForeignDiskException if the directory belongs to another node or cluster
  Identity open() throws DamageException {
    var disk = ports.disk();
    var found = Identity.read(disk);
    var file = JoinFile.read(disk);
    if (found == null) {
      if (settings.start().joins()) {
        file = new JoinFile(null);
        file.write(disk);
      }
      found =
          Identity.create(disk, peers.self(), peers.cluster(), ports.random(), settings.journal());
    }
    var answer = file == null ? null : file.accepted();
    if (answer != null && answer.disk().equals(found.disk())) {
      accepted = answer;
      peers.become(answer.node(), answer.members());
      return withOwnIds(found);
    } else if (file != null && answer == null) {
      isWithoutIds = settings.start().joins();
      found = withOwnIds(found);
      if (!isWithoutIds) {
        JoinFile.delete(disk); // the node has never joined a cluster, and will found one now
      }
    } else if (!hasOwnIds(found)) {
      throw new ForeignDiskException(
          ("the data directory belongs to node %x of cluster %x, but this is node %x of cluster %x:"
                  + " choose another --data-dir, or start with the --name, --initial-cluster and"
                  + " --initial-cluster-token with which it was created")
              .formatted(found.node(), found.cluster(), peers.self(), peers.cluster()));
    }
    return found;
  }

  private boolean hasOwnIds(Identity found) {
    return found.node() == peers.self() && found.cluster() == peers.cluster();
  }

  private Identity withOwnIds(Identity found) {
    return hasOwnIds(found) ? found : found.reassign(ports.disk(), peers.self(), peers.cluster());
  }

  /// Returns the answer with which the cluster accepted this node's join request before this start;
  /// null if there is none.
  Join.@Nullable Accepted accepted() {
    return accepted;
  }

  /// Whether the node was started to join, and has not joined yet.
  boolean isWithoutIds() {
    return isWithoutIds;
  }

  boolean isFounder() {
    return accepted == null && !isWithoutIds;
  }

  /// Whether the node has joined the cluster and got new ids, and now waits to be started again
  /// with them.
  boolean isOver() {
    return isOver;
  }

  /// Returns why the node has not joined the cluster yet, or null if it is not asking to join.
  @Nullable String obstacle() {
    return isAsking ? lastAnswer : null;
  }

  /// Begins to ask all known nodes repeatedly to let this node join, unless it asks already.
  ///
  /// @param isEmpty whether the node has still not taken part in any group
  void ask(DiskId disk, BooleanSupplier isEmpty) {
    if (!isAsking) {
      isAsking = true;
      silentSince = scheduler.now();
      repeat(new Join(peers.ownName(), peers.ownUrls(), disk, FeatureLevel.UNDERSTOOD), isEmpty, 0);
    }
  }

  private void repeat(Join join, BooleanSupplier isEmpty, int failures) {
    if (isOver || !isEmpty.getAsBoolean()) {
      isAsking = isOver;
      return;
    }
    if (failures >= Setbacks.NOTABLE_FAILURES) {
      note(lastAnswer);
    }
    var urls = new ArrayList<>(peers.urls());
    if (urls.isEmpty() || scheduler.now() - silentSince >= SILENCE_NANOS) {
      urls.addAll(peers.invitingUrls());
    }
    for (var url : urls) {
      ports
          .network()
          .ask(
              url,
              Join.CODEC.encode(join),
              answer -> {
                if (!isOver && isEmpty.getAsBoolean()) {
                  onAnswer(url, join, answer);
                }
              });
    }
    long pause = Setbacks.pauseAfter(failures, FIRST_PAUSE_NANOS, LAST_PAUSE_NANOS);
    scheduler.after(pause, () -> repeat(join, isEmpty, failures + 1));
  }

  private void onAnswer(String url, Join join, Bytes bytes) {
    try {
      switch (Join.ANSWER_CODEC.decode(bytes)) {
        case Join.Accepted answer -> {
          if (!answer.disk().equals(join.disk()) || answer.era().memberOn(answer.node()) == null) {
            throw new MalformedException("its answer does not name this node");
          }
          new JoinFile(answer).write(ports.disk());
          isOver = true;
          lastAnswer = "it has joined the cluster, and is restarting";

          onJoined.run();
        }
        case Join.NotYet(var reason) -> {
          if (!reason.isEmpty() && peers.urls().contains(url)) {
            silentSince = scheduler.now();
          }
          note(reason);
        }
      }
    } catch (MalformedException e) {
      note("cannot join through %s: %s".formatted(url, e.getMessage()));
    }
  }

  /// Records why the node cannot join yet, and logs each distinct reason once.
  ///
  /// @param reason empty if the other node has nothing to say, because it is not a member itself
  private void note(String reason) {
    if (!reason.isEmpty()) {
      lastAnswer = reason;
      if (logged.add(reason)) {
        scheduler.log("waiting to join: " + reason);
      }
    }
  }
}
