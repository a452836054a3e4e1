package io.quorate.replica.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.consensus.raft.Raft;
import io.quorate.journal.DamageException;
import io.quorate.replica.ports.StateMachine;
import org.junit.jupiter.api.Test;

class JournalHistoryTest {
  /// A journal record that consists only of its era, because nothing else is read from a record
  /// that follows no checkpoint.
  private static final Bytes RECORD = Bytes.of(new byte[] {1});

  @Test
  void lastRecordsOfADeletedReplicaNeedNoCheckpoint() throws Exception {
    var history = new JournalHistory(_ -> Raft.PROTOCOL);
    history.add(5, JournalItems.RECORD, RECORD);
    history.add(5, JournalItems.RECORD, RECORD);
    history.add(6, JournalItems.DELETED, Bytes.EMPTY);
    assertThat(history.era()).isNull();
  }

  @Test
  void otherRecordsWithoutACheckpointAreDamage() throws Exception {
    var history = new JournalHistory(_ -> Raft.PROTOCOL);
    history.add(5, JournalItems.RECORD, RECORD);
    assertThatThrownBy(history::era).isInstanceOf(DamageException.class);
  }

  @Test
  void entryThatTheStateHasBegunIsDecided() {
    var history = new JournalHistory(_ -> Raft.PROTOCOL);
    var applied = new Point(7, 7);
    assertThat(history.decidedWith(new StateMachine.Durable(applied, Bytes.EMPTY, 0))).isEqualTo(7);
    assertThat(history.decidedWith(new StateMachine.Durable(applied, Bytes.EMPTY, 1))).isEqualTo(8);
  }
}
