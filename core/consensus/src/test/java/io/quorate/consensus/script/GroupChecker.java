package io.quorate.consensus.script;

import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.ReplicaId;
import java.util.List;

/// Checks the invariants of a protocol for everything that the members of a [RandomGroup] do.
public interface GroupChecker {
  /// @param before the records that are already in the journal
  void journals(ReplicaId member, JournalRecord record, List<JournalRecord> before);

  /// A record became durable.
  void durable(ReplicaId member, JournalRecord record);

  /// A member sends a message.
  ///
  /// @param decided the member's decided index
  /// @param durable the member's durable records
  void leaves(
      ReplicaId from, long life, Message message, long decided, List<JournalRecord> durable);

  /// A member has decided an entry.
  void decides(ReplicaId member, Entry entry);

  /// The leadership that a member knows has changed.
  void leadership(ReplicaId member, long life, Leadership now);

  /// A number that increases with each attempt to lead.
  long attempts();
}
