package io.quorate.simulation.checks;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import java.util.List;

/// An effect of a protocol machine, represented as a value so that checks can inspect it.
public sealed interface Emission {
  record Journaled(JournalRecord record) implements Emission {}

  record Sent(ReplicaId to, Message.Notice message) implements Emission {}

  record SentDurably(ReplicaId to, Message message) implements Emission {}

  record Decided(List<Entry> entries) implements Emission {}

  record Refused(Payload payload, Refusal why) implements Emission {}

  record ReadReady(ReadId id, long index) implements Emission {}

  record ReadLost(ReadId id) implements Emission {}

  record Behind(ReplicaId hint, long atLeast) implements Emission {}

  record Led(Leadership now) implements Emission {}

  record Reported(ElectionEvent event) implements Emission {}

  /// Whether this effect journals or decides a stop-sign.
  default boolean hasStopSign() {
    List<Entry> entries =
        switch (this) {
          case Journaled(var record) -> record.entries();
          case Decided(var decided) -> decided;
          default -> List.of();
        };
    return entries.stream().anyMatch(each -> each.payload() instanceof Payload.StopSign);
  }
}
