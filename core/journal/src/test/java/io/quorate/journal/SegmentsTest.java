package io.quorate.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.InvariantException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Tests the files of the journal and their frames.
class SegmentsTest {
  private static final Bytes ID = new DiskId(0x0102030405060708L, -1).bytes();
  private static final int CAPACITY = 1 << 16;
  private static final long SPACE = 3 * Frame.SECTOR;

  private final HeapDisk disk = new HeapDisk();
  private final Segments segments = new Segments(disk, ID, CAPACITY);
  private long nextFrame = 1;

  SegmentsTest() {
    Segments.createFirst(disk, ID, CAPACITY);
    segments.found(new Segment(1, disk.open(Segment.name(1)), 1));
  }

  /// Fills the current segment with frames.
  private void fill() {
    while (segments.current().hasRoomFor(SPACE)) {
      segments.current().add(segments.current().end(), SPACE);
      nextFrame++;
    }
  }

  private void roll() {
    segments.prepareNext();
    disk.workInBackground();
    assertThat(segments.roll(nextFrame)).isTrue();
  }

  @Test
  void headerHasSegmentAndDisk() {
    var file = disk.file("journal/0000000000000001");
    assertThat(file.content).hasSize(CAPACITY);
    assertThat(HexFormat.of().formatHex(file.content, 0, 32))
        .isEqualTo(
            "51534547" // QSEG
                + "00000001" // format
                + "0000000000000001" // number
                + "0102030405060708ffffffffffffffff");
    assertThat(Segment.hasHead(file, 1, ID)).isTrue();
    assertThat(Segment.hasHead(file, 2, ID)).isFalse();
    assertThat(Segment.hasHead(file, 1, new DiskId(1, 2).bytes())).isFalse();
    assertThat(Segment.format(file)).isEqualTo(1);
  }

  @Test
  void everyFlippedBitOfAHeaderIsDetected() {
    var file = disk.file("journal/0000000000000001");
    for (int at = 0; at < Frame.SECTOR; at++) {
      file.content[at] ^= 0x10;
      assertThat(Segment.hasHead(file, 1, ID)).as("byte %d", at).isFalse();
      file.content[at] ^= 0x10;
    }
    file.content[0] = 'X';
    assertThat(Segment.format(file)).isZero();
    file.content = new byte[7];
    assertThat(Segment.format(file)).isZero();
    assertThat(Segment.hasHead(file, 1, ID)).isFalse();
  }

  @Test
  void framesAreContiguous() {
    fill();
    var segment = segments.current();
    assertThat(segment.lastFrame()).isEqualTo(5);
    assertThat(segment.end()).isEqualTo(Frame.SECTOR + 5 * SPACE);
    assertThat(segment.hasRoomFor(0)).isTrue();
    for (long frame = 1; frame <= 5; frame++) {
      assertThat(segment.holds(frame)).isTrue();
      assertThat(segment.offsetOf(frame)).isEqualTo(Frame.SECTOR + (frame - 1) * SPACE);
    }
    assertThat(segment.holds(0)).isFalse();
    assertThat(segment.holds(6)).isFalse();
  }

  @Test
  void nextSegmentIsPreparedInTheBackground() {
    segments.prepareNext();
    segments.prepareNext();
    assertThat(segments.roll(1)).isFalse();
    disk.workInBackground();
    assertThat(disk.list("journal")).containsExactly("0000000000000001", "0000000000000002");
    fill();
    assertThat(segments.roll(nextFrame)).isTrue();
    assertThat(segments.current().number).isEqualTo(2);
    assertThat(segments.current().firstFrame()).isEqualTo(6);
    assertThat(segments.current().lastFrame()).isEqualTo(5);
    assertThat(segments.oldestRecent(0).number).isEqualTo(1);
    assertThat(segments.roll(nextFrame)).isFalse();
  }

  /// The segments have 4, 8, 16 and then 20 MiB.
  @Test
  void smallFirstSegmentsAreKeptLikeOneOfTheUsualSize() {
    var young = new Segments(disk, ID, 20 << 20);
    var oldest = new ArrayList<Long>();
    for (int number = 1; number <= 5; number++) {
      var segment = new Segment(number, disk.open(Segment.name(number)), number);
      segment.add(segment.end(), Math.min(20, 2L << number) << 20);
      young.found(segment);
      oldest.add(young.oldestRecent(0).number);
    }

    assertThat(oldest).containsExactly(1L, 1L, 1L, 2L, 4L);
  }

  @Test
  void segmentsDoubleUpToTheCapacity() {
    assertThat(LongStream.of(1, 2, 3, 4, 64, 1L << 40).map(SegmentsTest::mebibytesOfSegmentAfter))
        .containsExactly(8L, 16L, 20L, 20L, 20L, 20L);
  }

  private static long mebibytesOfSegmentAfter(long number) {
    var disk = new HeapDisk();
    var segments = new Segments(disk, ID, 20 << 20);
    segments.found(new Segment(number, disk.open(Segment.name(number)), 1));
    segments.prepareNext();
    disk.workInBackground();
    return disk.file(Segment.name(number + 1)).length() >> 20;
  }

  @Test
  void frameIsFoundInItsSegment() {
    fill();
    roll();
    fill();
    assertThat(segments.segmentOf(5).number).isEqualTo(1);
    assertThat(segments.segmentOf(6).number).isEqualTo(2);
    assertThatThrownBy(() -> segments.segmentOf(11))
        .isInstanceOf(InvariantException.class)
        .hasMessageContaining("frame 11 has been deleted");
  }

  @Test
  void sizeIsCountedFromTheSegmentOfAFrame() {
    fill();
    long first = segments.current().end();
    roll();
    fill();
    long second = segments.current().end();
    assertThat(segments.bytesFrom(1)).isEqualTo(first + second);
    assertThat(segments.bytesFrom(5)).isEqualTo(first + second);
    assertThat(segments.bytesFrom(6)).isEqualTo(second);
  }

  @Test
  void segmentIsReleasedWithItsLastFrame() {
    fill();
    roll();
    fill();
    segments.retireBefore(5);
    assertThat(segments.count()).isEqualTo(2);
    segments.retireBefore(6);
    assertThat(segments.count()).isEqualTo(1);
    assertThatThrownBy(() -> segments.segmentOf(5)).isInstanceOf(InvariantException.class);
    segments.retireBefore(Long.MAX_VALUE);
    assertThat(segments.count()).as("the current one always stays").isEqualTo(1);
  }

  @Test
  void releasedSegmentIsReused() {
    fill();
    roll();
    fill();
    var first = disk.file("journal/0000000000000001");
    segments.retireBefore(6);
    roll();
    assertThat(disk.list("journal")).containsExactly("0000000000000002", "0000000000000003");
    assertThat(disk.file("journal/0000000000000003")).isSameAs(first);
    assertThat(Segment.hasHead(first, 3, ID)).isTrue();
  }

  @Test
  void grownSegmentIsDeleted() {
    fill();
    var first = segments.current();
    first.file.write(CAPACITY, new byte[Frame.SECTOR], 0, Frame.SECTOR);
    roll();
    segments.retireBefore(nextFrame);
    assertThat(disk.list("journal")).containsExactly("0000000000000002");
  }

  @Test
  void startOnANearlyFullDiskDeletesTheSpareSegment() {
    segments.prepareNext();
    disk.workInBackground();
    disk.setSpace(new Disk.Space(1 << 30, 512 << 10));

    segments.prepareNextIfRoom();

    disk.workInBackground();
    assertThat(disk.list("journal")).containsExactly("0000000000000001");
  }

  @Test
  void spareSegmentGoesOnlyWithoutAnySpaceAndReturnsWhenItFits() {
    segments.prepareNext();
    disk.workInBackground();
    assertThat(segments.giveUpSpare()).isFalse();

    disk.setSpace(new Disk.Space(1 << 30, 0));
    assertThat(segments.giveUpSpare()).isTrue();
    assertThat(segments.roll(1)).isFalse();
    segments.prepareNext();
    disk.workInBackground();
    assertThat(disk.list("journal")).containsExactly("0000000000000001");

    disk.setSpace(new Disk.Space(1 << 30, CAPACITY));
    assertThat(segments.roll(1)).isFalse();
    roll();
  }
}
