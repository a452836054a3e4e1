package io.quorate.replica.messages;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Message;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.Journal;
import java.util.ArrayDeque;

/// Holds back what must not happen before a journal frame is durable: messages, the next step of
/// the consensus machine, and the switch to an installed state.
public final class DurabilityGate {
  /// Delivers a message to another replica, or to this one.
  public interface Delivery {
    void deliver(ReplicaId to, Message message);
  }

  private record HeldMessage(long frame, ReplicaId to, Message message) {}

  private record HeldAction(long frame, Runnable action) {}

  private final Journal journal;
  private final Delivery delivery;

  /// Notices and other messages have separate queues, because a notice may wait for an earlier
  /// frame than a message that was sent before it.
  private final ArrayDeque<HeldMessage> notices = new ArrayDeque<>();

  private final ArrayDeque<HeldMessage> messages = new ArrayDeque<>();
  private final ArrayDeque<HeldAction> actions = new ArrayDeque<>();
  private long stepFrame;

  public DurabilityGate(Journal journal, Delivery delivery) {
    this.journal = journal;
    this.delivery = delivery;
  }

  /// Delivers a notice, which is a message that promises nothing about durable state, once `frame`
  /// is durable. That may be at once.
  public void notifyAfter(long frame, ReplicaId to, Message.Notice notice) {
    deliverAfter(frame, to, notice, notices);
  }

  /// Delivers a message once `frame` is durable, which may be now.
  public void sendAfter(long frame, ReplicaId to, Message message) {
    deliverAfter(frame, to, message, messages);
  }

  private void deliverAfter(
      long frame, ReplicaId to, Message message, ArrayDeque<HeldMessage> queue) {
    if (frame <= journal.durable()) {
      delivery.deliver(to, message);
    } else {
      require(
          queue.isEmpty() || queue.getLast().frame <= frame,
          "%s waits for frame %d behind a later one",
          message,
          frame);
      queue.addLast(new HeldMessage(frame, to, message));
    }
  }

  /// Runs an action in the first [#onDurable] call after `frame` became durable.
  public void runAfter(long frame, Runnable action) {
    actions.addLast(new HeldAction(frame, action));
  }

  /// Keeps the consensus machine from taking a step until `frame` is durable. This is needed when
  /// the next step tells the machine that the entries in that frame are decided and durable.
  public void stepAfter(long frame) {
    stepFrame = frame;
  }

  public boolean allowsStep() {
    return stepFrame <= journal.durable();
  }

  /// Drops all held messages without sending them, because their era has ended.
  public void dropMessages() {
    notices.clear();
    messages.clear();
  }

  /// Delivers the messages and runs the actions whose journal frames have become durable.
  ///
  /// @param isWithheld whether messages stay held, because the replica does not take part in its
  ///   group at present
  public void onDurable(boolean isWithheld) {
    long durable = journal.durable();
    if (!isWithheld) {
      release(notices, durable);
      release(messages, durable);
    }
    while (!actions.isEmpty() && actions.getFirst().frame <= durable) {
      actions.removeFirst().action.run();
    }
  }

  private void release(ArrayDeque<HeldMessage> held, long durable) {
    while (!held.isEmpty() && held.getFirst().frame <= durable) {
      var next = held.removeFirst();
      delivery.deliver(next.to, next.message);
    }
  }
}
