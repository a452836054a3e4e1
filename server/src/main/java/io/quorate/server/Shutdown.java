package io.quorate.server;

import io.quorate.node.Group;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends one [NodeLifecycle] of a node, step by step and each with a time limit. Runs outside the
/// loop.
final class Shutdown {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);
  private static final long MILLISECOND = 1_000_000;

  /// How long running calls may take when the node stops.
  private static final long LAST_ANSWERS_MILLIS = 1_000;

  /// How long the node waits for calls that connected clients have sent before they learned of the
  /// stop.
  private static final long LAST_CALLS_MILLIS = 500;

  /// How long a handover of leadership may take at a stop. It needs one round trip, which may wait
  /// behind other data on the links. `MAX_BACKLOG_MILLIS` limits the extra time for that.
  private static final long HAND_OVER_MILLIS = 1_000;

  private static final long MAX_BACKLOG_MILLIS = 5_000;

  /// How long a stopping node asks all nodes not to hand groups over just to spread their leaders,
  /// so that it does not get leaderships back.
  private static final long LEADERS_STAY_MILLIS = 5_000;

  /// How long a stop waits for reads whose callers have gone.
  private static final long LAST_READ_MILLIS = 500;

  private final Parts parts;
  private final long electionMillis;
  private boolean hasRun;
  private volatile boolean isSafe;

  Shutdown(Parts parts, long electionMillis) {
    this.parts = parts;
    this.electionMillis = electionMillis;
  }

  /// Shuts the node down as [Server#stop] describes. Only the first call has an effect.
  ///
  /// @param isInService whether the node runs its groups
  /// @param handsOver whether it first passes its leaderships to other nodes
  void run(boolean isInService, boolean handsOver) throws InterruptedException {
    if (hasRun) {
      return;
    }
    hasRun = true;
    parts.listeners.shutDown();
    if (isInService) {
      if (handsOver) {
        handOver();
      }
      awaitAnswers();
    }
    try {
      parts.loop.ask(
          () -> {
            if (isInService) {
              parts.node.groups().forEach(Group::stop);
            }
            parts.listeners.endCalls();
            return true;
          },
          5);
    } catch (TimeoutException e) {
      LOG.warn("the node is busy and is closed without waiting");
    }
    parts.listeners.close();
    release();
  }

  /// Whether all calls have ended and the journal is closed. See [Server#isSafe].
  boolean isSafe() {
    return isSafe;
  }

  private void awaitAnswers() throws InterruptedException {
    try {
      long end = System.nanoTime() + LAST_CALLS_MILLIS * MILLISECOND;
      // Waits until the clients have disconnected. During a stop, a client closes its connection as
      // soon as it has no open call on it.
      while (System.nanoTime() < end && parts.loop.ask(parts.listeners::clients, 5) > 0) {
        Thread.sleep(5);
      }
      end = System.nanoTime() + LAST_ANSWERS_MILLIS * MILLISECOND;
      parts.loop.ask(
          () -> {
            parts.listeners.cancelWaiting();
            return true;
          },
          5);
      while (System.nanoTime() < end
          && parts.loop.ask(parts.listeners.calls()::unanswered, 5) > 0) {
        Thread.sleep(5);
      }
    } catch (TimeoutException e) {
      LOG.warn("the node is busy: running calls are cancelled");
    }
  }

  private void handOver() throws InterruptedException {
    long end = System.nanoTime() + Math.min(electionMillis, HAND_OVER_MILLIS) * MILLISECOND;
    try {
      if (!parts.loop.ask(this::transferAll, 5)) {
        return;
      }
      end += Math.min(2 * parts.loop.ask(this::backlogNanos, 5), MAX_BACKLOG_MILLIS * MILLISECOND);
      while (System.nanoTime() < end && parts.loop.ask(this::leads, 5)) {
        Thread.sleep(5);
      }
    } catch (TimeoutException e) {
      LOG.warn("leadership could not be handed over");
    }
  }

  /// Starts to hand over the leadership of each group that this node leads.
  ///
  /// @return whether any handover is under way
  private boolean transferAll() {
    parts.node.keepLeaders(LEADERS_STAY_MILLIS * MILLISECOND);
    boolean isUnderWay = false;
    for (var group : parts.node.groups()) {
      isUnderWay |= parts.node.handOvers().resign(group);
    }
    return isUnderWay;
  }

  private long backlogNanos() {
    return parts.node.links().backlogNanos(parts.node.group().replica().era().members());
  }

  private boolean leads() {
    return parts.node.groups().stream().anyMatch(Group::isLeader);
  }

  /// Closes the node's links to other nodes, its threads and its files.
  void release() {
    boolean atRest = false;
    try {
      parts.loop.ask(
          () -> {
            parts.network.close();
            parts.loop.stop();
            return true;
          },
          5);
      // Failures of the readers are ignored from here on, because a read that is still running
      // fails when the journal is closed.
      parts.readers.abandon();
      // The node's `close` step is skipped if the node never started or its loop has failed.
      if (parts.node.hasStarted() && !parts.loop.isBroken()) {
        closeNode();
      }
      atRest = true;
    } catch (TimeoutException e) {
      LOG.warn("the node did not stop in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    parts.tls.close();
    endWorkers();
    parts.storage.finish();
    if (atRest) {
      // All storage engines are closed here. That includes any engine that its store could not
      // close, because the engine's last task ended too late.
      parts.engines.close();
    }
    parts.disk.close();
    var clientsEnded = parts.clientLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    var ended = parts.loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    if (atRest) {
      // Waits for the loops to end, because a restart binds the same addresses, and a loop may
      // still hold a closed socket.
      clientsEnded.awaitUninterruptibly(1, TimeUnit.SECONDS);
      ended.awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
  }

  private void endWorkers() {
    try {
      parts.fileCheck.stop();
      parts.passwords.finishWithin(0);
      parts.auth.close();
      if (!parts.readers.finishWithin(LAST_READ_MILLIS)) {
        LOG.info("the node stops without waiting for a running read");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void closeNode() throws InterruptedException, TimeoutException {
    long end = System.nanoTime() + 5_000 * MILLISECOND;
    while (!parts.loop.ask(parts.node::close, 5)) {
      if (System.nanoTime() > end) {
        return;
      }
      Thread.sleep(1);
    }
    isSafe = true;
  }
}
