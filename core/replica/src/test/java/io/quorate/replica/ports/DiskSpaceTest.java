package io.quorate.replica.ports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.journal.Disk;
import io.quorate.journal.HeapDisk;
import io.quorate.replica.ports.DiskRoom.Purpose;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests how groups share the disk's reserve when no other space is left.
class DiskSpaceTest {
  private static final int GROUPS = 50;
  private static final long STEP_BYTES = 1 << 10;

  private final DiskSpace space;

  DiskSpaceTest() {
    var disk = new HeapDisk();
    disk.setSpace(new Disk.Space(1 << 30, 1 << 28));
    space = new DiskSpace(disk, (_, _) -> {}, 1 << 27);
    IntStream.range(0, GROUPS).forEach(space::forGroup);
  }

  /// @return how much a group can take
  private long takeAll(int group, Purpose purpose) {
    long bytes = 0;
    while (space.forGroup(group).charge(purpose, bytes + STEP_BYTES)) {
      bytes += STEP_BYTES;
    }
    space.forGroup(group).charge(purpose, bytes);
    return bytes;
  }

  @Test
  void groupsTogetherTakeNoMoreThanAChargedGrant() {
    for (var purpose : List.of(Purpose.DELETES, Purpose.MARKERS)) {
      long taken = IntStream.range(0, GROUPS).mapToLong(group -> takeAll(group, purpose)).sum();
      assertThat(taken).isBetween(space.grantOf(purpose) * 9 / 10, space.grantOf(purpose));
    }
  }

  @Test
  void grantsFitIntoTheReserve() {
    assertThat(space.freeBytes()).isEqualTo(space.reserveBytes());
    assertThat(Stream.of(Purpose.values()).mapToLong(space::grantOf).sum())
        .isLessThan(space.reserveBytes());
  }

  @Test
  void greedyGroupLeavesOthersTheirSharesAndFreesItsPartWhenItGoes() {
    long grant = space.grantOf(Purpose.DELETES);
    assertThat(takeAll(0, Purpose.DELETES)).isGreaterThan(grant / 2);
    assertThat(takeAll(1, Purpose.DELETES))
        .isBetween(grant / 2 / GROUPS - STEP_BYTES, grant / GROUPS);

    space.forget(0);

    assertThat(takeAll(1, Purpose.DELETES)).isGreaterThan(grant / 2);
  }
}
