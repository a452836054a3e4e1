package io.quorate.simulation.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.journal.DiskId;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// After a failed fsync, Linux marks unwritten pages as clean. The next start can read them, but a
/// power loss forgets them.
class FailedForceTest implements SimulatedDisk.Environment, Journal.Listener {
  private static final Journal.Options OPTIONS = new Journal.Options(1 << 16);

  private final SimulatedDisk disk = new SimulatedDisk(new Draw(1), this);
  private final DiskId id = Identity.create(disk, 1, 2, new Random(1), OPTIONS).disk();
  private final List<Bytes> found = new ArrayList<>();
  private boolean fails;

  @Override
  public void onWrite(String what) {
    if (fails && what.startsWith("force ")) {
      throw new DiskException("cannot " + what);
    }
  }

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

  @Override
  public void onNewSegment() {}

  @Override
  public void onDurable() {}

  private Journal open() throws DamageException {
    found.clear();
    var journal =
        Journal.open(disk, id, OPTIONS, (frame, group, type, content) -> found.add(content), this);
    disk.onJournalOpen();
    return journal;
  }

  @Test
  void dataReadAtAStartSurvivesAPowerLoss() throws DamageException {
    var journal = open();
    journal.begin(1, 1).u32(7);
    journal.end();
    fails = true;
    assertThatThrownBy(() -> journal.flush(0, true)).isInstanceOf(DiskException.class);
    fails = false;
    disk.crash(SimulatedDisk.Loss.NOTHING);

    open();
    assertThat(found).as("what the failed force has left").hasSize(1);
    disk.crash(SimulatedDisk.Loss.EVERYTHING);
    open();
    assertThat(found).hasSize(1);
  }
}
