package io.quorate.consensus;

import java.util.List;

/// The effects of a step on its replica, which must carry them out in this order.
public interface Effects {
  /// Journals a record after all earlier ones.
  void journal(JournalRecord record);

  /// Sends a message without waiting for earlier journal records that contain only entries. The
  /// message still waits until each earlier record that [holds back
  /// sends][JournalRecord#holdsSends()] is durable.
  void send(ReplicaId to, Message.Notice message);

  /// Sends a message once all records before it are durable. A member may send to itself: its own
  /// vote or acknowledgement counts only when this message arrives.
  void sendDurably(ReplicaId to, Message message);

  /// Emits the next decided entries: in order, without gaps or duplicates, and none after a
  /// stop-sign.
  void decided(List<Entry> next);

  /// Rejects a proposal. It will not take effect through this call.
  void refused(Payload payload, Refusal why);

  /// Answers a read barrier: everything completed before the barrier was requested lies at or below
  /// `index`.
  void readReady(ReadId id, long index);

  /// Drops a read barrier. A change of leadership loses all open barriers.
  void readLost(ReadId id);

  /// Asks the replica to fetch decided entries that the peers no longer hold in memory. It should
  /// fetch up to `atLeast` or beyond, from the member `hint` or from any other.
  void behind(ReplicaId hint, long atLeast);

  /// The known leadership has changed.
  void leadership(Leadership now);

  /// Reports an event for the operator's log. Nothing else may depend on it.
  void report(ElectionEvent event);
}
