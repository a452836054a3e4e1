package io.quorate.replica.messages;

import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.SharedBudget;
import java.util.ArrayDeque;
import java.util.List;

/// Keeps protocol messages of an era that this replica has not entered yet, so that entering it
/// does not cost the others a timeout.
public final class EarlyMessages {

  /// The estimated memory of a message in addition to its bytes.
  private static final long OVERHEAD_BYTES = 128;

  public record EarlyMessage(ReplicaId from, ReplicaMessage.OfMachine content) {}

  private final ArrayDeque<EarlyMessage> messages = new ArrayDeque<>();

  /// The memory budget. If it is exceeded, the oldest messages are dropped, as if the network had
  /// lost them.
  private final SharedBudget.Part room;

  public EarlyMessages(SharedBudget.Part room) {
    this.room = room;
  }

  public void add(ReplicaId from, ReplicaMessage.OfMachine message) {
    // The message is kept in an array of exactly its size, so that a small message does not keep a
    // large network frame in memory.
    var compact = new ReplicaMessage.OfMachine(message.era(), message.message().compact());
    messages.addLast(new EarlyMessage(from, compact));
    room.add(size(compact));
    while (!room.fits(0)) {
      room.add(-size(messages.removeFirst().content));
    }
  }

  private static long size(ReplicaMessage.OfMachine message) {
    return OVERHEAD_BYTES + message.message().length();
  }

  /// Removes and returns all messages, oldest first.
  public List<EarlyMessage> takeAll() {
    var taken = List.copyOf(messages);
    messages.clear();
    room.releaseAll();
    return taken;
  }
}
