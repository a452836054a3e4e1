package io.quorate.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

/// When round trips between nodes are long, the undecided entries of a checkpoint can be larger
/// than a segment.
class LargeCheckpointTest implements Journal.Listener {
  private static final int SEGMENT_BYTES = 1 << 16;

  private final HeapDisk disk = new HeapDisk();
  private final Journal journal;
  private int checkpoints;

  LargeCheckpointTest() throws DamageException {
    var options = new Journal.Options(SEGMENT_BYTES);
    var id = Identity.create(disk, 1, 2, new Random(1), options).disk();
    journal = Journal.open(disk, id, options, (_, _, _, _) -> {}, this);
  }

  @Override
  public void onNewSegment() {
    checkpoints++;
    journal.begin(1, 1).zeros(2 * SEGMENT_BYTES);
    journal.end();
  }

  @Override
  public void onDurable() {}

  @Test
  void checkpointsTakeAtMostHalfOfTheJournal() {
    int frames = 200;
    for (int i = 0; i < frames; i++) {
      journal.begin(1, 2).u32(i);
      journal.end();
      journal.flush(0, true);
      disk.workInBackground();
    }
    assertThat(checkpoints).isBetween(2, 1 + frames * Frame.SECTOR / (2 * SEGMENT_BYTES));
  }
}
