package io.quorate.simulation.workloads.archive;

import io.quorate.archive.format.ArchiveFiles;
import io.quorate.base.Bytes;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;
import java.util.TreeMap;

/// The files of an archive on a simulated disk.
public final class SimulatedFiles implements ArchiveFiles, SimulatedDisk.Environment {
  /// Thrown inside a file operation to simulate that the backup command is killed there.
  static final class KilledException extends RuntimeException {}

  private static final long FULL_BYTES = 8 << 10;

  private final SimulatedDisk disk;

  /// The number of file operations that still succeed before the command is killed; negative for
  /// never.
  private int operationsLeft = -1;

  SimulatedFiles(Draw draw) {
    disk = new SimulatedDisk(draw, this);
  }

  public SimulatedDisk disk() {
    return disk;
  }

  /// Deletes a file of the archive, as if another program had done so.
  public void lose(String name) {
    int left = operationsLeft;
    operationsLeft = -1;
    delete(name);
    operationsLeft = left;
  }

  void killAfter(int operations) {
    operationsLeft = operations;
  }

  @Override
  public SortedMap<String, Long> list() {
    var sizes = new TreeMap<String, Long>();
    disk.list("").forEach(name -> sizes.put(name, disk.open(name).length()));
    return sizes;
  }

  @Override
  public boolean has(String name) {
    return disk.list("").contains(name);
  }

  @Override
  public InputStream read(String name, long offset) throws IOException {
    if (!has(name)) {
      throw new UnreadableException("it does not exist any more");
    }
    var file = disk.open(name);
    var rest = new byte[(int) Math.max(0, file.length() - offset)];
    file.read(offset, rest, 0, rest.length);
    return new ByteArrayInputStream(rest);
  }

  @Override
  public Output create(String name) {
    disk.delete(name);
    var file = disk.open(name);
    disk.forceDirectory("");
    return new Output() {
      // Appends the bytes. If the disk fills up, the part that fits is written before the append
      // fails.
      @Override
      public void append(Bytes bytes) throws IOException {
        int fitting = (int) Math.min(bytes.length(), disk.space().free());
        if (fitting > 0) {
          file.write(file.length(), bytes.array(), bytes.offset(), fitting);
        }
        if (fitting < bytes.length()) {
          throw new IOException("cannot write %s: no space left on device".formatted(name));
        }
      }

      @Override
      public void force() {
        file.force();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void force(String name) {
    disk.open(name).force();
  }

  @Override
  public void rename(String from, String to) {
    disk.rename(from, to);
    disk.forceDirectory("");
  }

  @Override
  public void delete(String name) {
    disk.delete(name);
    disk.forceDirectory("");
  }

  @Override
  public boolean isFull() {
    return disk.space().free() < FULL_BYTES;
  }

  // The methods below are the callbacks of the simulated disk to its host. The archive appends to
  // no file in the background.

  @Override
  public void onWrite(String what) {
    if (operationsLeft >= 0 && operationsLeft-- == 0) {
      throw new KilledException();
    }
  }

  @Override
  public boolean flushesWithinCall() {
    return true;
  }

  @Override
  public void later(Runnable action) {
    action.run();
  }

  @Override
  public void onAppend(String file, long position, Bytes bytes) {}

  @Override
  public void onAppendDurable() {}
}
