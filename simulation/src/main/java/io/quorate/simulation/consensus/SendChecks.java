package io.quorate.simulation.consensus;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Checks that a message is sent only after all records journaled before it are durable (C8). Each
/// protocol's checker compares the content of its messages with those records.
///
/// @param <F> the state that follows from a member's records
final class SendChecks<F extends Fold<F>> {
  /// A message that a protocol machine has asked to send, with its receiver.
  private record Due(ReplicaId to, Bytes message) {}

  private static final class Outbox {
    /// The member's journal records that are not durable yet, oldest first.
    final ArrayDeque<JournalRecord> underWay = new ArrayDeque<>();

    /// The number of records that the member has journaled.
    long records;

    long hardRecords;
    long durableRecords;

    /// For each message that waits to be sent, the number of the member's records that must be
    /// durable first.
    final Map<Due, ArrayDeque<Long>> due = new LinkedHashMap<>();
  }

  private final Codec<Message> codec;
  private final Map<Long, Outbox> outboxes = new TreeMap<>();

  SendChecks(Codec<Message> codec) {
    this.codec = codec;
  }

  private Outbox of(Member<F> member) {
    return outboxes.computeIfAbsent(member.node, node -> new Outbox());
  }

  /// Notes that a member has journaled a record, which is not durable yet.
  ///
  /// @param holdsSends whether all later messages must wait until the record is durable, even those
  ///   that may overtake journaled entries
  void onJournal(Member<F> member, JournalRecord record, boolean holdsSends) {
    var ofMember = of(member);
    ofMember.records++;
    ofMember.underWay.addLast(record);
    if (holdsSends) {
      ofMember.hardRecords = ofMember.records;
    }
  }

  /// Notes that the member's oldest pending record has become durable, and returns that record.
  JournalRecord onDurable(Member<F> member) {
    var ofMember = of(member);
    ofMember.durableRecords++;
    return ofMember.underWay.removeFirst();
  }

  /// Notes that a protocol machine has asked to send a message, which must wait for the records
  /// journaled so far.
  ///
  /// @param overtakesEntries whether the message may be sent before journaled entries are durable
  void onSend(Member<F> member, ReplicaId to, Message message, boolean overtakesEntries) {
    if (to.node() != member.node) {
      var ofMember = of(member);
      ofMember
          .due
          .computeIfAbsent(new Due(to, codec.encode(message)), due -> new ArrayDeque<>())
          .addLast(overtakesEntries ? ofMember.hardRecords : ofMember.records);
    }
  }

  /// Checks that the records journaled before a sent message are durable, and returns the decoded
  /// message.
  Message onSent(Member<F> member, ReplicaId to, Bytes bytes) throws MalformedException {
    var ofMember = of(member);
    var key = new Due(to, bytes);
    var due = ofMember.due.getOrDefault(key, new ArrayDeque<>());
    check(
        !due.isEmpty(), "C8", "node %x sends a message that its machine did not emit", member.node);
    long needed = due.removeFirst();
    if (due.isEmpty()) {
      ofMember.due.remove(key);
    }
    var message = codec.decode(bytes);
    check(
        needed <= ofMember.durableRecords,
        "C8",
        "node %x sent %s with %d of %d required records durable",
        member.node,
        message,
        ofMember.durableRecords,
        needed);
    return message;
  }

  void onCrash(Member<F> member) {
    var ofMember = of(member);
    ofMember.underWay.clear();
    ofMember.records = ofMember.durableRecords;
    ofMember.hardRecords = ofMember.durableRecords;
    ofMember.due.clear();
  }
}
