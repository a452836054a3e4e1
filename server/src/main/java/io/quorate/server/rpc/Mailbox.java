package io.quorate.server.rpc;

import static io.quorate.base.InvariantException.require;

import io.netty.channel.SingleThreadEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries tasks from one loop to another, in order.
///
/// The sender hands over all tasks from one iteration of its loop together. The receiver takes one
/// batch, and reads its sockets before it takes the next.
final class Mailbox {
  private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);

  /// The bytes that each task counts against the capacity, in addition to its message.
  private static final int TASK_BYTES = 256;

  /// How often a waiting sender checks whether a loop has ended.
  private static final long CHECK_MILLIS = 100;

  private final SingleThreadEventLoop sender;
  private final SingleThreadEventLoop receiver;
  private final long capacityBytes;

  // The following fields are used only on the sender's loop.
  private final List<Runnable> unsent = new ArrayList<>();
  private long unsentBytes;

  // The following fields are guarded by this object's monitor.
  private List<Runnable> sent = new ArrayList<>();
  private long sentBytes;
  private boolean isReceiving;

  /// Creates a mailbox from one loop to another.
  ///
  /// @param capacityBytes the sender's loop pauses while more than this many bytes wait for the
  ///   receiver
  Mailbox(SingleThreadEventLoop sender, SingleThreadEventLoop receiver, long capacityBytes) {
    this.sender = sender;
    this.receiver = receiver;
    this.capacityBytes = capacityBytes;
  }

  /// Posts a task that holds no message to the receiver's loop. Called on the sender's loop.
  void post(Runnable task) {
    post(task, 0);
  }

  /// Posts a task to the receiver's loop.
  ///
  /// @param bytes the size of the message that the task holds
  void post(Runnable task, int bytes) {
    require(sender.inEventLoop(), "a task is posted outside of its loop");
    if (unsent.isEmpty()) {
      runOn(sender, this::send);
    }
    unsent.add(task);
    unsentBytes += TASK_BYTES + bytes;
  }

  private void send() {
    boolean mustWake;
    boolean isFull;
    synchronized (this) {
      sent.addAll(unsent);
      sentBytes += unsentBytes;
      mustWake = !isReceiving;
      isReceiving = true;
      isFull = sentBytes > capacityBytes;
    }
    unsent.clear();
    unsentBytes = 0;
    if (mustWake) {
      runOn(receiver, this::receive);
    }
    if (isFull) {
      awaitRoom();
    }
  }

  private synchronized void awaitRoom() {
    try {
      while (sentBytes > capacityBytes && !sender.isShuttingDown() && !receiver.isShuttingDown()) {
        wait(CHECK_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void receive() {
    for (var task : take()) {
      try {
        task.run();
      } catch (RuntimeException e) {
        // The failure is only logged, because the tasks of other calls must still run.
        LOG.warn("a client's call has failed", e);
      }
    }
    if (!receiver.isShutdown()) {
      receiver.executeAfterEventLoopIteration(this::receiveMore);
    }
  }

  private synchronized List<Runnable> take() {
    var taken = sent;
    sent = new ArrayList<>();
    if (sentBytes > capacityBytes) {
      notifyAll();
    }
    sentBytes = 0;
    return taken;
  }

  private synchronized void receiveMore() {
    isReceiving = !sent.isEmpty();
    if (isReceiving) {
      runOn(receiver, this::receive);
    }
  }

  private static void runOn(SingleThreadEventLoop loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // The task is dropped, because the node has stopped and has closed its connections.
    }
  }
}
