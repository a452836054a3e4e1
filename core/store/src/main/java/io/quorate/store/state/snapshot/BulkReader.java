package io.quorate.store.state.snapshot;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.spans.SpanCopy;
import io.quorate.store.storage.values.FileCopies;
import io.quorate.store.storage.values.ValueLog;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks the pieces of a [BulkImage], and writes them to an empty engine.
final class BulkReader implements AutoCloseable {
  /// The valid file names. A name must not lead out of the engine's directory.
  private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]*");

  private final Engines engines;
  private final String directory;
  private final ValueLog.Sizes sizes;
  private final SpanCopy.Reader spans;

  /// The bare engine, without a [ValueLog] around it. It is null while the engine's own files
  /// arrive, and after it is handed over.
  private @Nullable Engine engine;

  private FileCopies files;

  /// A column family of at least this size is loaded into the engine as sorted files. A smaller one
  /// is written as a batch, so that a small group does not create files of its own.
  private final int loadedBytes;

  private final PieceChain chain = new PieceChain();
  private @Nullable Durable at;
  private long spanBytes;

  /// The kind of the item that was last read from the image.
  private int kind = BulkImage.FILE;

  // This field and the next three hold the progress of loading the entries of the current column
  // family.
  private @Nullable Bytes lastKey;
  private Batch first = new Batch();
  private long bytes;
  private Engine.@Nullable Loader loader;

  /// Creates a reader that writes the image to a new engine.
  ///
  /// @param directory the engine's directory, which must not exist yet
  /// @param spans takes the image's spans, which are key ranges with their counts of live keys
  BulkReader(Engines engines, String directory, ValueLog.Sizes sizes, SpanCopy.Reader spans) {
    this.engines = engines;
    this.directory = directory;
    this.sizes = sizes;
    this.spans = spans;
    this.engine = engines.open(directory);
    this.files = new FileCopies(engine.folder(), sizes);
    this.loadedBytes = sizes.appendBytes();
  }

  /// Whether `piece` is the first piece of a [BulkImage].
  static boolean reads(Bytes piece) {
    return piece.length() > PieceChain.HEAD && piece.at(PieceChain.HEAD) == BulkImage.VERSION;
  }

  /// Checks the next piece of the image, and writes its content to the engine.
  ///
  /// @throws MalformedException if `piece` is not the next piece
  void add(Bytes piece) throws MalformedException {
    chain.read(piece, this::read);
  }

  /// The bytes of files and entries that are not written yet.
  long bufferedBytes() {
    return files.bufferedBytes() + (loader == null ? bytes : 0);
  }

  /// The size in bytes of the received spans (key ranges with their counts of live keys), which a
  /// store keeps only in memory.
  long spanBytes() {
    return spanBytes;
  }

  private boolean read(WireReader in) throws MalformedException {
    if (at == null) {
      in.u8();
      ImageFormat.readLevel(in);
      at = Meta.APPLIED_CODEC.read(in);
    }
    while (in.remaining() > 0) {
      int next = in.u8();
      if (next != kind) {
        begin(next);
      }
      switch (kind) {
        case BulkImage.END -> {
          return in.remaining() == 0;
        }
        case BulkImage.FILE -> files.add(in.count(), in.bytes());
        case BulkImage.ENGINE_FILE -> files.add(fileName(in.string()), in.bytes());
        case BulkImage.SPAN -> readSpan(in);
        default -> add(in.bytes(), in.bytes());
      }
    }
    return false;
  }

  private void readSpan(WireReader in) throws MalformedException {
    long before = in.remaining();
    spans.readNext(in);
    spanBytes += before - in.remaining();
  }

  private static String fileName(String name) throws MalformedException {
    if (!FILE_NAME.matcher(name).matches()) {
      throw new MalformedException("the snapshot has a file with the name " + name);
    }
    return name;
  }

  /// Finishes writing the items of the current kind, before the items of the kind `next` begin.
  private void begin(int next) throws MalformedException {
    boolean isLater =
        next == BulkImage.ENGINE_FILE
            ? kind == BulkImage.FILE
            : next > kind && next <= BulkImage.SPAN;
    if (kind == BulkImage.END || (next != BulkImage.END && !isLater)) {
      throw new MalformedException(
          "the snapshot has an item of kind %s after %s".formatted(next, kind));
    }
    files.flush();
    if (loader != null) {
      loader.finish();
      closeLoader();
    } else if (!first.isEmpty()) {
      requireNonNull(engine).write(first);
    }
    if (next == BulkImage.ENGINE_FILE) {
      close();
      files = new FileCopies(engines.replaceFiles(directory), sizes);
    }
    kind = next;
    lastKey = null;
    first = new Batch();
    bytes = 0;
  }

  private void add(Bytes key, Bytes value) throws MalformedException {
    if (lastKey != null && lastKey.compareTo(key) >= 0) {
      throw new MalformedException(
          "the snapshot has the entry %s after %s".formatted(key, lastKey));
    }
    lastKey = key;
    if (loader != null) {
      loader.add(key, value);
      return;
    }
    var family = BulkImage.FAMILIES.get(kind - BulkImage.FIRST_FAMILY);
    first.put(family, key.compact(), value.compact());
    bytes += key.length() + value.length();
    if (bytes >= loadedBytes) {
      loader = requireNonNull(engine).load(family);
      for (var entry : first.changes()) {
        loader.add(entry.key(), requireNonNull(entry.value()));
      }
    }
  }

  /// Makes the received state durable, and hands its engine over to the caller.
  ///
  /// @throws MalformedException if pieces are missing
  Engine finish() throws MalformedException {
    if (at == null || !chain.hasEnded() || !at.equals(Meta.applied(opened()))) {
      throw new MalformedException("the snapshot is incomplete");
    }
    var filled = opened();
    filled.sync();
    engine = null;
    return filled;
  }

  /// Opens the engine if necessary. Damage in the received files is reported as a malformed image,
  /// because it is the sender's fault and must not stop this node.
  private Engine opened() throws MalformedException {
    try {
      engine = engine == null ? engines.open(directory) : engine;
      return engine;
    } catch (EngineException e) {
      if (e.isDamage()) {
        throw new MalformedException("the snapshot has damaged files: " + e.getMessage());
      }
      throw e;
    }
  }

  private void closeLoader() {
    if (loader != null) {
      loader.close();
      loader = null;
    }
  }

  @Override
  public void close() {
    closeLoader();
    if (engine != null) {
      engine.close();
      engine = null;
    }
  }
}
