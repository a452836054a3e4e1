package io.quorate.replica.apply;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.journal.FormatException;
import io.quorate.replica.ports.StateMachine;
import org.junit.jupiter.api.Test;

class ReplicaMetadataTest {
  @Test
  void newerFormatIsRefusedWithBothNumbers() {
    var kept = Bytes.of(new byte[] {2, 0, 0});
    assertThatThrownBy(() -> ReplicaMetadata.of(new StateMachine.Durable(new Point(7, 1), kept)))
        .isInstanceOf(FormatException.class)
        .hasMessageStartingWith("the replica's metadata has format 2, and")
        .hasMessageContaining("reads format 1: run the version that wrote it");
  }
}
