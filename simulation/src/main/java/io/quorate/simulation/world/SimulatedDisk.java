package io.quorate.simulation.world;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.journal.Disk;
import io.quorate.journal.DiskException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A disk that loses unforced data in a crash.
///
/// The disk survives its node. A crash may lose any part of the writes and names that were not
/// forced, sector by sector. The host determines how long operations take, and may crash the node
/// at each of them.
public final class SimulatedDisk implements Disk {
  /// The size that a device writes atomically.
  static final int SECTOR = 512;

  /// The size of a disk after [#crowd] has made it small. A node keeps about 1.7 MiB of such a disk
  /// as its reserve.
  public static final long CROWDED_BYTES = 16 << 20;

  /// What a crash loses of the unforced writes.
  public enum Loss {
    /// Loses nothing at first: the process dies but the machine keeps running, so the restarted
    /// node can read everything. But unforced data become durable only if the node writes them
    /// again and forces them. This models a failed fsync, which leaves pages that the system never
    /// writes.
    NOTHING,
    /// Loses all unforced writes.
    EVERYTHING,
    /// Loses whole writes at random, so later ones may survive without earlier ones.
    SOME_WRITES,
    /// Loses sectors at random, so writes are torn.
    SOME_SECTORS
  }

  /// Callbacks to the host of the disk.
  public interface Environment {
    /// Called before each modifying operation. May throw [SimulatedCrash] or [DiskException].
    void onWrite(String what);

    /// Called before each read; may throw [DiskException].
    default void onRead() {}

    /// The size of the storage engines, which share the disk.
    default long storedBytes() {
      return 0;
    }

    /// Returns whether the next flush completes within the call and so blocks the caller, instead
    /// of running in the background. This applies only if the caller allows a blocking flush.
    boolean flushesWithinCall();

    /// Runs a callback after the duration of a flush, unless the node has ended.
    void later(Runnable action);

    /// Called before a frame is written and forced.
    void onAppend(String file, long position, Bytes bytes);

    /// Called when the frame that was appended has become durable.
    void onAppendDurable();
  }

  private record Write(long position, Bytes bytes) {}

  private static final class Inode {
    byte[] written = new byte[0];
    byte[] durable = new byte[0];
    final List<Write> unforced = new ArrayList<>();

    /// The writes that the node made before a restart and never forced.
    final List<Write> unforcedByOthers = new ArrayList<>();

    /// The writes that were forced after those of [#unforcedByOthers], kept for as long as any of
    /// those remain.
    final List<Write> forcedSince = new ArrayList<>();

    void write(Write write) {
      written = put(written, write);
      unforced.add(write);
    }

    void force() {
      for (var write : unforced) {
        durable = put(durable, write);
      }
      if (!unforcedByOthers.isEmpty()) {
        forcedSince.addAll(unforced);
      }
      unforced.clear();
    }

    /// Handles the end of the node's process while the machine keeps running: the unforced writes
    /// stay readable, but not durable.
    void onProcessEnd() {
      unforcedByOthers.addAll(unforced);
      unforced.clear();
    }

    /// Makes the unforced writes of earlier processes durable, as if the operating system had
    /// written their pages after all.
    void writeLeftOver() {
      unforcedByOthers.addAll(forcedSince);
      for (var write : unforcedByOthers) {
        durable = put(durable, write);
      }
      forget();
    }

    /// Forgets the writes that earlier processes of the node never forced. They can then no longer
    /// become durable, and the next crash that loses data loses them.
    void forget() {
      unforcedByOthers.clear();
      forcedSince.clear();
    }

    static byte[] put(byte[] image, Write write) {
      int end = (int) write.position + write.bytes.length();
      var result = end > image.length ? Arrays.copyOf(image, end) : image;
      var bytes = write.bytes;
      System.arraycopy(bytes.array(), bytes.offset(), result, (int) write.position, bytes.length());
      return result;
    }
  }

  private interface NameChange {
    void apply(Map<String, Inode> names);
  }

  private final Draw draw;
  private Environment environment;
  private Map<String, Inode> names = new TreeMap<>();
  private final Map<String, Inode> durableNames = new TreeMap<>();
  private final List<NameChange> unforcedNames = new ArrayList<>();
  private boolean hasBegun;
  private boolean underWay;
  private boolean wasCrowded;
  private long capacity = Long.MAX_VALUE;

  /// The size of the files of other programs on a disk of [#CROWDED_BYTES]; negative if the disk is
  /// not crowded.
  private final Overridable<Long> foreignBytes = new Overridable<>(-1L);

  public SimulatedDisk(Draw draw, Environment surroundings) {
    this.draw = draw;
    this.environment = surroundings;
  }

  public void environment(Environment now) {
    environment = now;
  }

  public void capacity(long bytes) {
    capacity = bytes;
  }

  /// Makes the disk small, and fills it with files of other programs until only `freeBytes` are
  /// free. The node must keep within that space by itself.
  ///
  /// @return an action that ends the crowding
  public Runnable crowd(long freeBytes) {
    wasCrowded = true;
    return foreignBytes.begin(Math.max(0, CROWDED_BYTES - used() - freeBytes));
  }

  /// Returns whether [#crowd] has ever been called on this disk.
  boolean wasCrowded() {
    return wasCrowded;
  }

  /// Undoes all calls of [#crowd].
  void uncrowd() {
    foreignBytes.endAll();
  }

  void heal() {
    capacity = Long.MAX_VALUE;
    uncrowd();
  }

  // The methods below implement the `Disk` port.

  @Override
  public List<String> list(String directory) {
    environment.onRead();
    return files(directory);
  }

  /// Lists the files of a directory for the simulator's own use. No injected fault affects this
  /// listing.
  public List<String> files(String directory) {
    var prefix = directory.isEmpty() ? "" : directory + "/";
    return names.keySet().stream()
        .filter(name -> name.startsWith(prefix) && name.indexOf('/', prefix.length()) < 0)
        .map(name -> name.substring(prefix.length()))
        .toList();
  }

  /// Returns the total number of bytes by which the files of a directory are longer than `length`.
  public long bytesBeyond(String directory, long length) {
    return files(directory).stream()
        .map(name -> requireNonNull(names.get(directory + "/" + name)))
        .mapToLong(file -> Math.max(0, file.written.length - length))
        .sum();
  }

  @Override
  public File open(String name) {
    var inode = names.get(name);
    if (inode == null) {
      environment.onWrite("create " + name);
      var made = new Inode();
      changeNames(all -> all.put(name, made));
      inode = made;
    }
    return new OpenFile(name, inode);
  }

  private void changeNames(NameChange change) {
    change.apply(names);
    unforcedNames.add(change);
  }

  @Override
  public void rename(String from, String to) {
    environment.onWrite("rename " + from + " " + to);
    changeNames(all -> {
      var inode = all.remove(from);
      if (inode != null) {
        all.put(to, inode);
      }
    });
  }

  @Override
  public void delete(String name) {
    environment.onWrite("delete " + name);
    changeNames(all -> all.remove(name));
  }

  @Override
  public void forceDirectory(String directory) {
    environment.onWrite("force directory " + directory);
    unforcedNames.forEach(change -> change.apply(durableNames));
    unforcedNames.clear();
  }

  @Override
  public void inBackground(Runnable work, Runnable done) {
    environment.later(() -> {
      work.run();
      done.run();
    });
  }

  @Override
  public Space space() {
    if (capacity != Long.MAX_VALUE) {
      return new Space(capacity, Math.max(0, capacity - used()));
    }
    return foreignBytes.now() < 0
        ? Space.UNLIMITED
        : new Space(CROWDED_BYTES, CROWDED_BYTES - foreignBytes.now() - used());
  }

  /// Fails if the disk has no room for further bytes.
  void requireRoom(String what, long bytes) {
    if (capacity != Long.MAX_VALUE && used() + bytes > capacity) {
      throw new DiskException("cannot write %s: no space left on device".formatted(what));
    }
    check(
        foreignBytes.now() < 0 || capacity != Long.MAX_VALUE || bytes <= space().free(),
        "F2",
        "a node fills its disk with %s",
        what);
  }

  /// The size of the files and of the storage.
  public long used() {
    long used = environment.storedBytes();
    for (var inode : names.values()) {
      used += inode.written.length;
    }
    return used;
  }

  @Override
  public void close() {}

  private final class OpenFile implements File {
    private final String name;
    private final Inode inode;

    OpenFile(String name, Inode inode) {
      this.name = name;
      this.inode = inode;
    }

    @Override
    public long length() {
      return inode.written.length;
    }

    @Override
    public int read(long position, byte[] into, int offset, int count) {
      environment.onRead();
      int available = Math.clamp(inode.written.length - position, 0, count);
      if (available > 0) {
        // A read after the end of the file copies nothing, because `arraycopy` would reject its
        // position.
        System.arraycopy(inode.written, (int) position, into, offset, available);
      }
      return available;
    }

    @Override
    public void write(long position, byte[] from, int offset, int count) {
      environment.onWrite("write " + name);
      requireSpace(position + count);
      inode.write(new Write(position, Bytes.of(Arrays.copyOfRange(from, offset, offset + count))));
    }

    private void requireSpace(long end) {
      requireRoom(name, Math.max(0, end - inode.written.length));
    }

    @Override
    public void zeroFill(long from, long to, boolean gently) {
      write(from, new byte[(int) (to - from)], 0, (int) (to - from));
      force();
    }

    @Override
    public void force() {
      environment.onWrite("force " + name);
      inode.force();
    }

    @Override
    public boolean append(
        long position, byte[] from, int offset, int count, boolean mayBlock, Runnable done) {
      if (underWay) {
        throw new AssertionError("a second flush during another one");
      }
      environment.onWrite("append " + name);
      requireSpace(position + count);
      var write = new Write(position, Bytes.of(Arrays.copyOfRange(from, offset, offset + count)));
      environment.onAppend(name, position, write.bytes);
      inode.write(write);
      if (mayBlock && environment.flushesWithinCall()) {
        environment.onWrite("force " + name);
        onForced();
        return true;
      }
      underWay = true;
      environment.later(() -> {
        environment.onWrite("force " + name);
        underWay = false;
        onForced();
        done.run();
      });
      return false;
    }

    private void onForced() {
      inode.force();
      environment.onAppendDurable();
    }

    @Override
    public void close() {}
  }

  // The methods below inject crashes and other faults.

  /// Records that the node has opened its journal. Data that it found there and has not forced will
  /// be lost in the next crash that loses data. Before this call, the operating system may still
  /// have written them.
  public void onJournalOpen() {
    hasBegun = true;
    names.values().forEach(Inode::forget);
  }

  /// Simulates a crash of the node, which loses unforced data as `loss` specifies.
  public void crash(Loss loss) {
    underWay = false;
    var inodes = new LinkedHashSet<>(names.values());
    inodes.addAll(durableNames.values());
    if (!hasBegun) {
      inodes.forEach(Inode::writeLeftOver);
    }
    hasBegun = false;
    if (loss == Loss.NOTHING) {
      inodes.forEach(Inode::onProcessEnd);
      return;
    }
    for (var inode : inodes) {
      crash(inode, loss);
    }
    for (var change : unforcedNames) {
      if (loss != Loss.EVERYTHING && draw.chance(0.5)) {
        change.apply(durableNames);
      }
    }
    unforcedNames.clear();
    names = new TreeMap<>(durableNames);
  }

  private void crash(Inode inode, Loss loss) {
    for (var write : inode.unforced) {
      switch (loss) {
        case NOTHING, EVERYTHING -> {}
        case SOME_WRITES -> {
          if (draw.chance(0.5)) {
            inode.durable = Inode.put(inode.durable, write);
          }
        }
        case SOME_SECTORS -> keepSomeSectors(inode, write);
      }
    }
    inode.unforced.clear();
    inode.written = inode.durable.clone();
  }

  private void keepSomeSectors(Inode inode, Write write) {
    double share = draw.below(3) / 2.0;
    for (int at = 0; at < write.bytes.length(); at += SECTOR) {
      if (draw.chance(share == 1.0 ? 0.9 : share == 0 ? 0.1 : 0.5)) {
        int end = Math.min(at + SECTOR, write.bytes.length());
        inode.durable =
            Inode.put(
                inode.durable, new Write(write.position + at, write.bytes.slice(at, end - at)));
      }
    }
  }

  /// Replaces the disk by an empty one.
  void wipe() {
    names.clear();
    durableNames.clear();
    unforcedNames.clear();
  }

  /// An image of the durable data, for [#restore].
  public Map<String, Bytes> image() {
    var image = new TreeMap<String, Bytes>();
    durableNames.forEach((name, inode) -> image.put(name, Bytes.of(inode.durable.clone())));
    return image;
  }

  /// Replaces the content by an image. The node must be down.
  public void restore(Map<String, Bytes> image) {
    wipe();
    image.forEach((name, content) -> {
      var inode = new Inode();
      inode.durable = content.toArray();
      inode.written = inode.durable.clone();
      durableNames.put(name, inode);
    });
    names.putAll(durableNames);
  }

  /// Flips a bit of a file, in the written and the durable data.
  public void flipBit(String name, long position, int bit) {
    var inode = names.get(name);
    if (inode != null && position < inode.durable.length) {
      inode.durable[(int) position] ^= (byte) (1 << bit);
      inode.written[(int) position] ^= (byte) (1 << bit);
    }
  }

  /// The content of a file that a node would read if it started now.
  Bytes written(String name) {
    var inode = names.get(name);
    return inode == null ? Bytes.EMPTY : Bytes.of(inode.written.clone());
  }

  /// The content of a file that would survive a crash now.
  public Bytes durable(String name) {
    var inode = durableNames.get(name);
    return inode == null ? Bytes.EMPTY : Bytes.of(inode.durable.clone());
  }
}
