package io.quorate.simulation.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.journal.DiskException;
import io.quorate.journal.DiskId;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCrash;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Crashes the journal at every disk operation. Durable items must be found again, and nothing else
/// may be found.
@Tag("slow")
class JournalCrashTest {
  private static final long MILLISECOND = 1_000_000;
  private static final Journal.Options SMALL_SEGMENTS = new Journal.Options(1 << 16);

  /// One run of a journal. Appends numbered items and records which of them are durable.
  private static final class Life implements SimulatedDisk.Environment, Journal.Listener {
    final Draw draw;
    final SimulatedDisk disk;
    final ArrayDeque<Runnable> later = new ArrayDeque<>();
    final List<Integer> found = new ArrayList<>();
    int effectsLeft = Integer.MAX_VALUE;
    @Nullable String failOn;
    @Nullable String crashOn;
    boolean within = true;
    int next;
    int durableUpTo;
    long itemFrame;
    long now;
    @Nullable Journal journal;

    Life(Draw draw, SimulatedDisk disk) {
      this.draw = draw;
      this.disk = disk;
      disk.environment(this);
    }

    void open() throws DamageException {
      var identity = Identity.read(disk);
      if (identity == null) {
        identity = Identity.create(disk, 1, 2, draw.generator(), SMALL_SEGMENTS);
      }
      journal =
          Journal.open(
              disk,
              identity.disk(),
              SMALL_SEGMENTS,
              (frame, group, type, content) -> {
                assertThat(group).isEqualTo(7);
                if (type == 1) {
                  found.add((content.at(0) & 0xff) << 8 | (content.at(1) & 0xff));
                }
              },
              this);
      journal.hold(7);
      next = found.isEmpty() ? 0 : found.getLast() + 1;
      durableUpTo = next;
    }

    Journal journal() {
      if (journal == null) {
        throw new AssertionError();
      }
      return journal;
    }

    /// Repeatedly appends a few items and flushes.
    void work(int rounds) {
      for (int round = 0; round < rounds; round++) {
        int items = draw.below(4);
        for (int i = 0; i < items; i++) {
          append(draw.chance(0.1) ? 20_000 : 2 + draw.below(600));
        }
        within = draw.chance(0.5);
        now += draw.below(80) * MILLISECOND;
        journal().flush(now, draw.chance(0.7));
        settle();
        while (!later.isEmpty() && draw.chance(0.6)) {
          later.removeFirst().run();
          settle();
        }
      }
    }

    private void append(int size) {
      var out = journal().begin(7, 1);
      out.u8(next >> 8);
      out.u8(next);
      out.zeros(size - 2);
      itemFrame = journal().end();
      frames.add(itemFrame);
      next++;
    }

    final List<Long> frames = new ArrayList<>();

    private void settle() {
      while (!frames.isEmpty() && frames.getFirst() <= journal().durable()) {
        frames.removeFirst();
        durableUpTo++;
      }
    }

    @Override
    public void onWrite(String what) {
      if (failOn != null && what.startsWith(failOn)) {
        throw new DiskException("cannot " + what);
      }
      if (effectsLeft-- == 0 || what.equals(crashOn)) {
        throw new SimulatedCrash();
      }
    }

    @Override
    public boolean flushesWithinCall() {
      return within;
    }

    @Override
    public void later(Runnable action) {
      later.addLast(action);
    }

    @Override
    public void onAppend(String file, long position, Bytes bytes) {}

    @Override
    public void onAppendDurable() {}

    @Override
    public void onNewSegment() {
      journal().begin(7, 2).zeros(10);
      journal().end();
    }

    @Override
    public void onDurable() {}
  }

  /// Crashes at the given disk operation. Returns false if the run ended before it.
  private static boolean crashAfter(Life life, int effects, SimulatedDisk.Loss loss)
      throws DamageException {
    life.effectsLeft = effects;
    boolean crashed = false;
    try {
      life.open();
      life.work(60);
    } catch (SimulatedCrash e) {
      crashed = true;
      if (life.journal != null) {
        life.settle();
      }
    }
    life.disk.crash(loss);
    return crashed;
  }

  private static void requireAllFound(int durable, int written, List<Integer> found) {
    assertThat(found.size()).isBetween(durable, written);
    for (int i = 0; i < found.size(); i++) {
      assertThat(found.get(i)).isEqualTo(i);
    }
  }

  @ParameterizedTest
  @EnumSource(SimulatedDisk.Loss.class)
  void durableItemsSurviveACrashAtAnyOperation(SimulatedDisk.Loss loss) throws DamageException {
    for (int effects = 0; ; effects++) {
      var draw = new Draw(effects);
      var disk = new SimulatedDisk(draw.split(), new Life(draw, dummyDisk(draw)));
      var first = new Life(draw.split(), disk);
      boolean crashed = crashAfter(first, effects, loss);

      var second = new Life(draw.split(), disk);
      boolean crashedAgain = crashAfter(second, draw.below(120), loss);
      if (second.journal != null) {
        requireAllFound(first.durableUpTo, first.next, second.found);
      }
      int durable = second.journal == null ? first.durableUpTo : second.durableUpTo;
      int written = second.journal == null ? first.next : second.next;

      var third = new Life(draw.split(), disk);
      third.open();
      requireAllFound(durable, written, third.found);
      if (!crashed && !crashedAgain && effects > 400) {
        return;
      }
      if (effects > 2_000) {
        throw new AssertionError("work never ends");
      }
    }
  }

  private static SimulatedDisk dummyDisk(Draw draw) {
    return new SimulatedDisk(
        draw.split(),
        new SimulatedDisk.Environment() {
          @Override
          public void onWrite(String what) {}

          @Override
          public boolean flushesWithinCall() {
            return true;
          }

          @Override
          public void later(Runnable action) {}

          @Override
          public void onAppend(String file, long position, Bytes bytes) {}

          @Override
          public void onAppendDurable() {}
        });
  }

  private static Life lifeOn(long seed) {
    var draw = new Draw(seed);
    return new Life(draw.split(), dummyDisk(draw));
  }

  private static Life after(Life life) {
    life.disk.crash(SimulatedDisk.Loss.EVERYTHING);
    return new Life(life.draw.split(), life.disk);
  }

  private static void put(Life life, int size) {
    life.append(size);
    life.journal().flush(life.now, true);
    life.settle();
  }

  @Test
  void damageNamesFileAndOffset() throws DamageException {
    var life = lifeOn(1);
    life.open();
    put(life, 100);
    put(life, 100);
    put(life, 100);
    life.disk.flipBit("journal/0000000000000001", 2 * 4096 + 100, 3);

    var next = after(life);
    assertThatThrownBy(next::open)
        .isInstanceOf(DamageException.class)
        .hasMessageContaining("journal/0000000000000001 is damaged at offset 8192");
  }

  @Test
  void everyFlippedBitOfAProvenFrameIsDetected() throws DamageException {
    for (int position = 4096; position < 4096 + 52 + 16; position++) {
      var life = lifeOn(position);
      life.open();
      put(life, 10);
      put(life, 10);
      life.disk.flipBit("journal/0000000000000001", position, position % 8);
      var next = after(life);
      assertThatThrownBy(next::open).isInstanceOf(DamageException.class);
    }
  }

  @Test
  void unprovenLastFrameIsATornTail() throws DamageException {
    var life = lifeOn(2);
    life.open();
    put(life, 100);
    put(life, 100);
    life.disk.flipBit("journal/0000000000000001", 2 * 4096 + 60, 0);

    var next = after(life);
    next.open();
    assertThat(next.found).containsExactly(0);
    put(next, 50);
    var last = after(next);
    last.open();
    assertThat(last.found).containsExactly(0, 1);
  }

  @Test
  void emptyFrameProvesTheLastOneAfter50Milliseconds() throws DamageException {
    var life = lifeOn(3);
    life.open();
    put(life, 100);
    assertThat(life.journal().nextDeadline()).isEqualTo(50 * MILLISECOND);
    life.now = 50 * MILLISECOND;
    life.within = true;
    life.journal().flush(life.now, false);
    life.later.removeFirst().run();
    while (!life.later.isEmpty()) {
      life.later.removeFirst().run();
    }
    life.disk.flipBit("journal/0000000000000001", 4096 + 60, 0);

    assertThatThrownBy(after(life)::open).isInstanceOf(DamageException.class);
  }

  @Test
  void clientDataIsNeverMistakenForAFrame() throws DamageException {
    var life = lifeOn(4);
    life.open();
    put(life, 10);
    // A torn write contains a value with a copy of a whole frame, at a possible frame position.
    var frame = life.disk.durable("journal/0000000000000001").slice(4096, 4096);
    var out = life.journal().begin(7, 1);
    out.u8(0);
    out.u8(1);
    out.zeros(4096 - 52 - 6 - 2);
    out.raw(frame);
    life.journal().end();
    life.journal().flush(0, true);
    life.disk.flipBit("journal/0000000000000001", 2 * 4096 + 70, 0);

    var next = after(life);
    next.open();
    assertThat(next.found).containsExactly(0);
  }

  @Test
  void failedFlushStopsTheNodeWithoutARetry() throws DamageException {
    var life = lifeOn(5);
    life.open();
    put(life, 100);
    life.failOn = "force";
    assertThatThrownBy(() -> put(life, 100)).isInstanceOf(DiskException.class);
    assertThat(life.durableUpTo).isEqualTo(1);
    assertThat(life.journal().isFlushing()).isTrue();
  }

  @Test
  void unneededSegmentsAreReused() throws DamageException {
    var life = lifeOn(6);
    life.open();
    for (int i = 0; i < 400; i++) {
      put(life, 1000);
      while (!life.later.isEmpty()) {
        life.later.removeFirst().run();
      }
      life.journal().release(7, life.journal().durable());
    }
    assertThat(life.disk.list("journal").size()).isLessThanOrEqualTo(4);

    var next = after(life);
    next.open();
    assertThat(next.found.getLast()).isEqualTo(399);
  }

  /// The earlier segments were deleted because the oldest remaining one had a durable frame, so the
  /// lack of that frame is damage. If the journal counted as empty, the node would start its first
  /// era again, with a disk id that other nodes already know.
  @Test
  void oldestSegmentWithoutItsFirstFrameIsDamaged() throws DamageException {
    var life = lifeOn(10);
    life.open();
    for (int i = 0; i < 60; i++) {
      put(life, 1000);
      while (!life.later.isEmpty()) {
        life.later.removeFirst().run();
      }
      life.journal().release(7, life.journal().durable());
    }
    var segments = life.disk.list("journal");
    var oldest = "journal/" + segments.getFirst();
    assertThat(oldest).isNotEqualTo("journal/0000000000000001");
    for (int at = 4096; at < 1 << 16; at += 4096) {
      life.disk.flipBit(oldest, at, 0);
    }
    segments.stream().skip(1).forEach(name -> life.disk.delete("journal/" + name));
    life.disk.open("journal/0000000000000001").close(); // before a gap
    life.disk.forceDirectory("journal");
    var before = life.disk.list("journal");

    var next = after(life);
    assertThatThrownBy(next::open)
        .isInstanceOf(DamageException.class)
        .hasMessageContaining(oldest + " is damaged at offset 4096");
    assertThat(next.disk.list("journal")).isEqualTo(before);
  }

  /// Any subset of unforced renames may survive a crash. An unfinished segment of one run must not
  /// get the name of a segment of the next run.
  @Test
  void unfinishedSegmentNeverGetsTheNameOfAFinishedOne() throws DamageException {
    for (int seed = 0; seed < 50; seed++) {
      var first = lifeOn(seed);
      first.open();
      crashAt("write journal/0000000000000002.new", first);
      first.disk.crash(SimulatedDisk.Loss.NOTHING);
      assertThat(first.disk.list("journal")).contains("0000000000000002.new");

      var second = new Life(first.draw.split(), first.disk);
      second.open();
      crashAt("force directory journal", second);
      second.disk.crash(SimulatedDisk.Loss.SOME_WRITES);

      new Life(first.draw.split(), first.disk).open();
    }
  }

  private static void crashAt(String effect, Life life) {
    life.crashOn = effect;
    assertThatThrownBy(() -> life.later.removeFirst().run()).isInstanceOf(SimulatedCrash.class);
  }

  @Test
  void largeRecordGrowsItsSegment() throws DamageException {
    var life = lifeOn(7);
    life.open();
    put(life, 200_000);
    put(life, 10);
    var next = after(life);
    next.open();
    assertThat(next.found).containsExactly(0, 1);
  }

  @Test
  void filesOfAnotherDiskAreRefused() throws DamageException {
    var life = lifeOn(8);
    life.open();
    put(life, 100);
    var next = after(life);
    assertThatThrownBy(() ->
            Journal.open(
                (Disk) next.disk, new DiskId(1, 2), SMALL_SEGMENTS, (f, g, t, c) -> {}, next))
        .isInstanceOf(DamageException.class)
        .hasMessageContaining("its header does not belong to this journal");
  }

  @Test
  void newerFormatIsNamed() throws DamageException {
    var life = lifeOn(9);
    life.open();
    life.disk.flipBit("journal/0000000000000001", 7, 1);
    assertThatThrownBy(after(life)::open)
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("has format 3, and this version of Quorate reads format 1");
  }
}
