package io.quorate.simulation.zookeeper;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.simulation.checks.Coverage;
import io.quorate.store.CommandObserver;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.apply.CommandTable;
import io.quorate.store.zookeeper.TreeCommand;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records all states of a tree, by running the commands that its replicas apply on a model.
public final class TreeHistory {
  /// A write that a client has sent.
  private static final class Sent {
    final TreeRequest.Write request;
    final TreeClient.Link link;

    /// The model's reply to the write, or null until a replica has applied the write.
    ModelTree.@Nullable Reply reply;

    Sent(TreeRequest.Write request, TreeClient.Link link) {
      this.request = request;
      this.link = link;
    }
  }

  private static final class Session {
    final Map<Integer, Sent> writes = new TreeMap<>();
    int lastAppliedXid;
    boolean hasEnded;

    /// The client that owns the session, or null until the client knows that it has this session.
    @Nullable TreeClient client;
  }

  private final Coverage coverage;
  private final boolean hasSoundClocks;

  /// The state of the tree at each zxid, beginning with zxid 1.
  private final List<ModelTree> states = new ArrayList<>(List.of(new ModelTree()));

  private final List<ModelTree.Event> events = new ArrayList<>();
  private final Map<Long, Session> sessions = new TreeMap<>();

  /// The highest zxid of a reply that any client has got.
  private long answeredZxid;

  private boolean isOver;

  /// Creates the history of an empty tree.
  ///
  /// @param hasSoundClocks false if a node's clock jumps, which may end a session early
  public TreeHistory(Coverage coverage, boolean hasSoundClocks) {
    this.coverage = coverage;
    this.hasSoundClocks = hasSoundClocks;
  }

  /// Follows the commands of a store from its start.
  public void follow(KvStore store) {
    store.observeCommands(
        new CommandObserver() {
          private Bytes command = Bytes.EMPTY;
          private long before;

          @Override
          public void onCommandStart(Bytes next) {
            command = next;
            before = store.revision();
          }

          @Override
          public void onCommandEnd(Outcome outcome) {
            if (!isOver && outcome instanceof Outcome.Done done) {
              boolean isFull =
                  store.alarms().raised().stream()
                      .anyMatch(alarm -> alarm.type() == Alarm.NO_SPACE);
              onApplied(
                  CommandTable.actionOf(command), done.body(), before, store.revision(), isFull);
            }
          }

          @Override
          public void onDelete() {}
        });
  }

  /// Stops following the tree, so that later commands, such as those of a recovery, are not
  /// checked.
  public void end() {
    isOver = true;
  }

  /// Updates the model with a command that a replica has applied.
  ///
  /// @param isFull whether the alarm `NOSPACE` is raised when the command is applied. The alarm may
  ///   have been raised after the command was proposed, so the command's own flag for space is not
  ///   enough
  private void onApplied(Action action, Bytes answer, long before, long after, boolean isFull) {
    var tree = at(before);
    switch (action) {
      case TreeCommand.Open _, TreeCommand.Reconnect _ -> tree = keep(tree.next());
      case TreeCommand.Writes writes -> {
        for (var packet : writes.packets().subList(0, Frames.count(answer))) {
          if (packet.operation() instanceof Operation.Write) {
            tree = onWrite(tree, writes, packet.xid(), writes.hasSpace() && !isFull);
          } else {
            // a read needs no check here, because the client checks its reply
            coverage.record("read between writes of a tree");
          }
        }
      }
      case TreeCommand.Close close -> tree = onEnd(tree, close.session(), false);
      case LeaseExpiry expiry when after > before ->
          tree = onEnd(tree, expiry.leases().getFirst(), true);
      case TreeCommand.Sweep(var all) -> {
        for (var due : all) {
          var next = tree.sweep(due.path().toUtf8(), due.revision());
          coverage.record(next == tree ? "sweep of a changed znode" : "container swept");
          tree = keep(next);
        }
      }
      default -> {}
    }
    check(
        tree.zxid == after,
        "ZK2",
        "%s leads from zxid %s to %s instead of %s",
        action,
        before,
        after,
        tree.zxid);
  }

  private ModelTree keep(ModelTree tree) {
    if (tree.zxid > states.size()) {
      states.add(tree);
      events.addAll(tree.events);
    }
    check(at(tree.zxid).isSame(tree), "ZK2", "replicas differ at zxid %s", tree.zxid);
    return at(tree.zxid);
  }

  private ModelTree onWrite(ModelTree tree, TreeCommand.Writes command, int xid, boolean hasSpace) {
    var session = session(command.session());
    var sent = requireNonNull(session.writes.get(xid));
    var step = tree.write(sent.request, command.session(), command.timeMillis(), hasSpace);
    if (sent.reply == null) {
      // A write on an abandoned connection may be applied late. As in ZooKeeper, a request to
      // reconnect can arrive late, together with the writes that were sent behind it.
      if (sent.link.isAbandoned()) {
        coverage.record("write behind an abandoned reconnect applied");
      } else {
        requireInTime(session, xid, sent);
      }
      sent.reply = step.reply();
    }
    check(step.reply().equals(sent.reply), "ZK1", "%s is applied twice", sent.request);
    return keep(step.tree());
  }

  private static void requireInTime(Session session, int xid, Sent sent) {
    check(
        xid > session.lastAppliedXid,
        "ZK1",
        "write %s of a session is applied after %s",
        xid,
        session.lastAppliedXid);
    check(
        !sent.link.isReplaced(),
        "ZK1",
        "%s is applied after its client has reconnected",
        sent.request);
    session.lastAppliedXid = xid;
  }

  private ModelTree onEnd(ModelTree tree, long id, boolean hasExpired) {
    var session = session(id);
    if (!session.hasEnded && hasExpired) {
      coverage.record("session of a tree expired");
      check(
          !hasSoundClocks || session.client == null || !session.client.reliesOn(id),
          "ZK4",
          "a session expires while its client is connected");
    }
    session.hasEnded = true;
    return keep(tree.endSession(id));
  }

  private Session session(long id) {
    return sessions.computeIfAbsent(id, _ -> new Session());
  }

  // The methods below are called by the simulated clients.

  void onSession(long id, TreeClient client) {
    session(id).client = client;
  }

  boolean hasEnded(long id) {
    return session(id).hasEnded;
  }

  void onSent(long id, int xid, TreeRequest.Write request, TreeClient.Link link) {
    session(id).writes.put(xid, new Sent(request, link));
  }

  /// Returns the model's reply to a write of a session, or null if no replica has applied the
  /// write.
  ModelTree.@Nullable Reply replyTo(long id, int xid) {
    return requireNonNull(session(id).writes.get(xid)).reply;
  }

  void onReply(long zxid) {
    answeredZxid = Math.max(answeredZxid, zxid);
  }

  long answeredZxid() {
    return answeredZxid;
  }

  ModelTree at(long zxid) {
    check(zxid >= 1 && zxid <= states.size(), "ZK2", "no replica has applied zxid %s", zxid);
    return states.get((int) zxid - 1);
  }

  ModelTree newest() {
    return states.getLast();
  }

  /// All events so far, in order.
  List<ModelTree.Event> events() {
    return events;
  }
}
