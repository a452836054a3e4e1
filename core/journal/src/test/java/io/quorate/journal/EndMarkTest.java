package io.quorate.journal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A journal without its last frames must be detected as damaged.
class EndMarkTest implements Journal.Listener {
  private static final Journal.Options OPTIONS = new Journal.Options(1 << 16);
  private static final long SECOND = 1_000_000_000;
  private static final String FIRST = Segment.name(1);

  private final HeapDisk disk = new HeapDisk();
  private final List<Bytes> found = new ArrayList<>();
  private DiskId id;
  private long now;

  @BeforeEach
  void create() {
    id = Identity.create(disk, 1, 2, new Random(1), OPTIONS).disk();
  }

  @Override
  public void onNewSegment() {}

  @Override
  public void onDurable() {}

  private Journal open() throws DamageException {
    found.clear();
    return Journal.open(
        disk, id, OPTIONS, (frame, group, type, content) -> found.add(content), this);
  }

  private void write(Journal journal, int count) {
    for (int i = 0; i < count; i++) {
      journal.begin(1, 1).u32(i);
      journal.end();
      journal.flush(now, true);
    }
  }

  /// Deletes the last frames, as in a truncated copy that was filled with zeros.
  private void clearFrom(int sector) {
    var content = disk.file(FIRST).content;
    Arrays.fill(content, sector * Frame.SECTOR, content.length, (byte) 0);
  }

  @Test
  void lossOfMarkedFramesIsDamage() throws Exception {
    var journal = open();
    write(journal, 5);
    now += 2 * SECOND;
    journal.flush(now, true);
    disk.workInBackground();
    clearFrom(4);
    assertThatThrownBy(this::open)
        .isInstanceOf(DamageException.class)
        .hasMessage(
            FIRST
                + " is damaged at offset 16384: the journal ends with frame 3, and journal-end says"
                + " that frame 5 was durable");
  }

  @Test
  void shorterFileIsDamage() throws Exception {
    write(open(), 5);
    var file = disk.file(FIRST);
    file.content = Arrays.copyOf(file.content, 4 * Frame.SECTOR);
    assertThatThrownBy(this::open)
        .isInstanceOf(DamageException.class)
        .hasMessage(
            FIRST
                + " is damaged at offset 16384: the file ends there, and journal-end says that it"
                + " had 65536 bytes");
  }

  @Test
  void cleanStopMarksTheEnd() throws Exception {
    var journal = open();
    write(journal, 5);
    journal.close();
    clearFrom(6);
    assertThatThrownBy(this::open).isInstanceOf(DamageException.class);
  }

  @Test
  void tornTailAfterTheMarkIsAccepted() throws Exception {
    write(open(), 5);
    clearFrom(5);
    open();
    assertThat(found).hasSize(4);
  }

  /// The next segment is not ready, so the current file grows. A crash then reverts the growth,
  /// which was not forced to disk.
  @Test
  void lostPreallocationIsAccepted() throws Exception {
    var journal = open();
    write(journal, 15);
    int prepared = disk.file(FIRST).content.length;
    now += 2 * SECOND;
    disk.file(FIRST).write(prepared, new byte[Frame.SECTOR], 0, Frame.SECTOR);
    journal.flush(now, true);
    disk.workInBackground();
    disk.file(FIRST).content = Arrays.copyOf(disk.file(FIRST).content, prepared);
    open();
    assertThat(found).hasSize(15);
  }

  @Test
  void tornMarkKeepsThePreviousOne() throws Exception {
    var journal = open();
    for (int i = 0; i < 3; i++) {
      write(journal, 1);
      now += 2 * SECOND;
      journal.flush(now, true);
      disk.workInBackground();
    }
    var newest = requireNonNull(EndMark.read(disk, id.bytes()));
    disk.file(EndMark.FILE).content[(int) (newest.number() % 2) * Frame.SECTOR + 15] ^= 1;
    var left = requireNonNull(EndMark.read(disk, id.bytes()));
    assertThat(left.number()).isEqualTo(newest.number() - 1);
  }

  @Test
  void directoryOfAnEarlierVersionHasNoMark() throws Exception {
    write(open(), 2);
    disk.files.remove(EndMark.FILE);
    open();
    assertThat(found).hasSize(2);
  }
}
