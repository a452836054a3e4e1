package io.quorate.consensus;

import java.util.List;

/// The effects that a step of a consensus protocol has on its replica. The replica must carry them
/// out in the order in which they are emitted.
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

  /// Rejects a proposal. This attempt to propose the payload will not take effect.
  void refused(Payload payload, Refusal why);

  /// Answers a read barrier: everything completed before the barrier was requested lies at or below
  /// `index`.
  void readReady(ReadId id, long index);

  /// Drops a read barrier. A change of leadership loses all open barriers.
  void readLost(ReadId id);

  /// Asks the replica to fetch decided entries that the peers no longer hold in memory. It should
  /// fetch up to `atLeast` or beyond, from the member `hint` or from any other.
  void behind(ReplicaId hint, long atLeast);

  /// Reports that the leadership known to this member has changed.
  void leadership(Leadership now);

  /// Reports an event for the operator's log. Nothing else may depend on it.
  void report(ElectionEvent event);
}
