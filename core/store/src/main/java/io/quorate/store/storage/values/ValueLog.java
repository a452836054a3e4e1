package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.values.ValueFiles.Tail;
import io.quorate.store.storage.values.ValueFiles.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An engine that wraps an inner engine, and keeps the large values in files instead. A key of
/// `REV` may be put only once, and its value must not begin with 00.
public final class ValueLog extends ValueView implements Engine {
  /// The sizes that decide which values go to value files, and how those files are written.
  ///
  /// @param valueBytes values smaller than this stay in the inner engine
  /// @param appendBytes the least size of large values for which an append to a file is worth its
  ///   fsync
  /// @param fileBytes a file ends after this length
  /// @param disk limits the copies that evacuations make
  public record Sizes(int valueBytes, int appendBytes, long fileBytes, DiskRoom disk) {
    public static final Sizes DEFAULT = new Sizes(1 << 10, 512 << 10, 64 << 20);

    public Sizes(int valueBytes, int appendBytes, long fileBytes) {
      this(valueBytes, appendBytes, fileBytes, DiskRoom.UNLIMITED);
    }

    /// Returns these sizes adapted to a disk. The length of a value file is limited to the space
    /// that the disk grants for copying live values out of a file.
    public Sizes on(DiskRoom other) {
      long part = other.grantOf(DiskRoom.Purpose.VALUE_COPY);
      return new Sizes(
          valueBytes, appendBytes, part == 0 ? fileBytes : Math.min(fileBytes, part), other);
    }

    boolean isLarge(@Nullable Bytes value) {
      return value != null && value.length() >= valueBytes;
    }

    /// Returns the number of bytes that an [Evacuation] reads from its value file in one step.
    int stepBytes() {
      return 4 * appendBytes;
    }
  }

  /// The number of bytes that [Evacuation]s must read for each byte that is appended, while any
  /// value file is due for one. With random overwrites, a ratio of about 2.3 is needed to keep up.
  /// If evacuations took just one step for each flush, the dead space would grow without bound
  /// under full load.
  private static final int EVACUATED_PER_APPENDED = 3;

  private final Engine engine;
  private final Sizes sizes;
  private final Sources sources;
  private final Pins pins;
  private final ValueFiles files;
  private boolean isEnabled;

  /// The first `REV` key of the large values that wait for a [Sweep] to move them to a file; null
  /// if there are none.
  private @Nullable Bytes firstUnswept;

  private long unsweptBytes;

  /// The size of the values that sweeps have moved to files since the last sync.
  private volatile long sweptBytes;

  private @Nullable Sweep sweep;
  private @Nullable Evacuation evacuation;

  /// The number of bytes that evacuations still have to read to keep up with the writes.
  private long owedBytes;

  /// The value files whose live values a defragmentation still has to copy to other files.
  private final ArrayDeque<Long> toDefragment = new ArrayDeque<>();

  private final List<Consumer<Optional<String>>> defragmented = new ArrayList<>();
  private volatile boolean hasWork;

  /// The fewest live bytes in any file that is due for evacuation; `Long.MAX_VALUE` if none is due.
  private volatile long nextCopyBytes = Long.MAX_VALUE;

  /// Checks that all value files that the engine lists are present and complete.
  ///
  /// @throws io.quorate.store.storage.engine.EngineException if a file is missing or too short
  public static void requireFiles(Engine engine) {
    ValueFiles.requireAll(engine);
  }

  /// Wraps an inner engine, after recording or checking its format version.
  ///
  /// @throws io.quorate.journal.FormatException if this version does not support the store
  public static ValueLog open(Engine engine, Sizes sizes, PointerCache.Part cache) {
    Meta.claim(engine);
    return openUnclaimed(engine, sizes, cache);
  }

  /// Opens a value log like [#open], but writes nothing. The caller therefore has to call
  /// [Meta#claim] before the first write.
  public static ValueLog openUnclaimed(Engine engine, Sizes sizes, PointerCache.Part cache) {
    var files = new ValueFiles(engine, sizes.fileBytes, cache);
    return new ValueLog(engine, sizes, new Sources(engine.folder(), files, cache, new Pins()));
  }

  private ValueLog(Engine engine, Sizes sizes, Sources sources) {
    super(engine, sources);
    this.engine = engine;
    this.sizes = sizes;
    this.sources = sources;
    this.pins = sources.pins();
    this.files = sources.files();
    noteWork();
  }

  private boolean isEnabled() {
    isEnabled = isEnabled || FeatureLevel.VALUE_FILES.isReachedAt(Meta.featureLevel(engine));
    return isEnabled;
  }

  @Override
  public void write(Batch batch) {
    var large = new ArrayList<Value>();
    var removed = new TreeSet<Bytes>();
    long bytes = 0;
    for (var change : batch.changes()) {
      var value = change.value();
      if (change.family() == Family.REV && value == null) {
        removed.add(change.key());
      } else if (value != null && isLarge(change)) {
        large.add(new Value(change.key(), value));
        bytes += value.length();
      }
    }
    boolean isAppended = bytes >= sizes.appendBytes && isEnabled();
    var written = new Batch();
    for (var change : batch.changes()) {
      if (!isAppended || !isLarge(change)) {
        written.add(change);
      }
    }
    if (isAppended) {
      files.append(Tail.WRITTEN, large, written);
      owedBytes =
          files.due().isEmpty()
              ? 0
              : Math.min(owedBytes + EVACUATED_PER_APPENDED * bytes, sizes.fileBytes);
    } else if (!large.isEmpty()) {
      firstUnswept = firstUnswept == null ? large.getFirst().key() : firstUnswept;
      unsweptBytes += bytes;
    }
    if (!removed.isEmpty() && !files.isEmpty()) {
      removed.forEach(sources.cache()::remove);
      files.release(pointersAt(List.copyOf(removed)), written);
    }
    engine.write(written);
    noteWork();
  }

  private boolean isLarge(Batch.Operation change) {
    return change.family() == Family.REV && sizes.isLarge(change.value());
  }

  private List<Pointer> pointersAt(List<Bytes> keys) {
    var pointers = new ArrayList<Pointer>();
    for (var stored : engine.getAll(Family.REV, keys)) {
      var pointer = Pointer.in(stored);
      if (pointer != null) {
        pointers.add(pointer);
      }
    }
    return pointers;
  }

  // The methods below do the background work: sweeps, evacuations, and the deletion of files.

  private void noteWork() {
    nextCopyBytes = files.due().stream().mapToLong(files::liveBytes).min().orElse(Long.MAX_VALUE);
    hasWork =
        sweep != null
            || evacuation != null
            || isSweepDue()
            || files.hasUnused()
            || !defragmented.isEmpty();
  }

  private boolean isSweepDue() {
    return unsweptBytes >= sizes.appendBytes && isEnabled();
  }

  @Override
  public boolean needsTidying() {
    return hasWork
        || nextCopyBytes < sizes.disk.rewritableBytes()
        || pins.mayHaveFreeFiles()
        || engine.needsTidying();
  }

  /// Does one step of background work. An [Evacuation] and a [Sweep] each take a step, so that
  /// neither starves the other. Evacuations take more steps if they have to keep up with the
  /// writes, and the writes then wait for them.
  @Override
  public void tidy() {
    boolean hasEvacuated = evacuate();
    // An evacuation is finished at once if it lags behind the writes, or if the disk has no room.
    // The space of an emptied file must be freed before the next file is copied. On a disk without
    // room, this also holds across groups, because the unfinished copies of several groups could
    // use up the disk's reserve.
    while ((owedBytes > 0 || !sizes.disk.hasRoom()) && evacuation != null) {
      evacuate();
    }
    boolean hasSwept = sweep();
    if (files.hasUnused()) {
      sync();
      pins.retire(files.takeUnused());
    }
    pins.takeFreeFiles().forEach(file -> engine.folder().delete(ValueFiles.nameOf(file)));
    if (!defragmented.isEmpty() && toDefragment.isEmpty() && !hasEvacuated && !hasSwept) {
      var waiting = List.copyOf(defragmented);
      defragmented.clear();
      sync();
      engine.defragment(failure -> waiting.forEach(done -> done.accept(failure)));
    }
    engine.tidy();
    noteWork();
  }

  /// Takes a step of an [Evacuation]. While a defragmentation is waiting, only the files that it
  /// has listed are evacuated, so that the defragmentation ends even under load.
  ///
  /// @return whether there was something to do
  private boolean evacuate() {
    toDefragment.removeIf(file -> !fits(file));
    if (evacuation != null && !fits(evacuation.file())) {
      evacuation = null; // other writes have taken the disk space that the evacuation needs
    }
    if (evacuation == null && !toDefragment.isEmpty()) {
      evacuation = new Evacuation(engine, files, toDefragment.remove());
    } else if (evacuation == null && defragmented.isEmpty()) {
      files.due().stream()
          .filter(this::fits)
          .min(Comparator.comparingDouble(files::livePart))
          .ifPresent(file -> evacuation = new Evacuation(engine, files, file));
    }
    if (evacuation == null) {
      return false;
    }
    if (!evacuation.isDone()) {
      evacuation.step(sizes.stepBytes());
      owedBytes = Math.max(0, owedBytes - sizes.stepBytes());
    }
    evacuation = evacuation.isDone() ? null : evacuation;
    return true;
  }

  /// Whether the disk has room for all live values of a file. The file is deleted only after all of
  /// them are copied.
  private boolean fits(long file) {
    return files.liveBytes(file) < sizes.disk.rewritableBytes();
  }

  /// Takes a step of a sweep, and returns whether there was something to do. As in [#evacuate], no
  /// new sweep starts while a defragmentation waits.
  private boolean sweep() {
    if (sweep == null && firstUnswept != null && defragmented.isEmpty() && isSweepDue()) {
      startSweep(firstUnswept, Long.MAX_VALUE);
    }
    if (sweep == null) {
      return false;
    }
    long swept = sweptBytes;
    sweptBytes = swept + sweep.step();
    sweep = sweep.isDone() ? null : sweep;
    return true;
  }

  private void startSweep(Bytes from, long maxBytes) {
    sweep =
        new Sweep(
            engine,
            files,
            sizes,
            from,
            () -> maxBytes == Long.MAX_VALUE || diskUse().live() < maxBytes);
    firstUnswept = null;
    unsweptBytes = 0;
  }

  /// Starts to move the large values that an earlier version or an import has written from the
  /// inner engine to files. They take more space in files, where they are not compressed.
  @Override
  public void convert(long maxBytes) {
    if (isEnabled()) {
      startSweep(Bytes.EMPTY, maxBytes);
      noteWork();
    }
  }

  @Override
  public void defragment(Consumer<Optional<String>> done) {
    sync();
    toDefragment.addAll(files.withDeadValues());
    defragmented.add(done);
    noteWork();
  }

  /// Defragments only the inner engine, and rewrites no value file.
  @Override
  public void defragment(Bytes from, Bytes to, Consumer<Optional<String>> done) {
    sync();
    engine.defragment(from, to, done);
  }

  // The methods below implement the rest of the `Engine` interface.

  /// Begins a bulk load into the inner engine. The loaded values stay there, even large ones.
  @Override
  public Loader load(Family family) {
    return engine.load(family);
  }

  @Override
  public Snapshot snapshot() {
    return new OfSnapshot(pins.pin(), engine.snapshot(), sources);
  }

  @Override
  public @Nullable Export export() {
    return engine.export();
  }

  @Override
  public void sync() {
    engine.sync();
    sweptBytes = 0;
  }

  @Override
  public @Nullable Bytes durable(Bytes key) {
    return engine.durable(key);
  }

  @Override
  public Folder folder() {
    return engine.folder();
  }

  @Override
  public long bytesOnDisk() {
    return diskUse().all();
  }

  @Override
  public DiskUse diskUse() {
    long inner = Math.max(0, engine.bytesOnDisk() - bytesCountedTwice());
    long held = pins.heldBytes() + files.unusedBytes();
    return new DiskUse(inner + files.bytes() + held, held, inner + files.liveBytes());
  }

  /// The size of the swept values that are counted twice: in a value file and in the inner engine.
  /// The inner engine's write buffer keeps such a value until the buffer is flushed.
  private long bytesCountedTwice() {
    return sweptBytes == 0 ? 0 : Math.min(sweptBytes, engine.bytesUnflushed());
  }

  @Override
  public void close() {
    engine.close();
  }
}
