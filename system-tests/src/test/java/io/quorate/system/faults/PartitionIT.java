package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Links between real processes fail at random while clients commit transactions across groups with
/// different protocols. The transactions must be strictly serializable, go on during each failure
/// and after it, and all be finished at the end.
///
/// `-Dpartition.seconds=600` runs longer, and `-Dpartition.seed=N` repeats the random choices of a
/// run.
@Tag(Suite.FAULTS)
class PartitionIT {
  private static final int SECONDS = Integer.getInteger("partition.seconds", 30);

  private final long seed = Long.getLong("partition.seed", 1);

  @Test
  void transactionsAreSerializableDespitePartitions() throws Exception {
    var ran =
        PrivateNetwork.run(
            Duration.ofSeconds(SECONDS + 180L),
            PartitionRun.class,
            String.valueOf(seed),
            String.valueOf(SECONDS));
    System.out.println(ran.out());
    assertThat(ran.exit()).as(ran.err()).isZero();
  }
}
