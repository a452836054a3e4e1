package io.quorate.store.state.snapshot;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.values.FileCopies;
import io.quorate.store.storage.values.ValueLog;
import org.jspecify.annotations.Nullable;

/// Checks the pieces of a [BulkImage], and writes them to an empty engine.
final class BulkReader implements AutoCloseable {
  private final Engine engine;
  private final FileCopies files;

  /// A smaller family is written as a batch, so that small groups cause no files of their own.
  private final int loadedBytes;

  private final PieceChain chain = new PieceChain();
  private @Nullable Durable at;

  /// The kind of the last item.
  private int kind = BulkImage.FILE;

  // The entries of the present family.
  private @Nullable Bytes lastKey;
  private Batch first = new Batch();
  private long bytes;
  private Engine.@Nullable Loader loader;

  /// @param engine without a [ValueLog]
  BulkReader(Engine engine, ValueLog.Sizes sizes) {
    this.engine = engine;
    this.files = new FileCopies(engine.folder(), sizes);
    this.loadedBytes = sizes.appendBytes();
  }

  /// Whether this is the first piece of such an image.
  static boolean reads(Bytes piece) {
    return piece.length() > PieceChain.HEAD && piece.at(PieceChain.HEAD) == BulkImage.VERSION;
  }

  /// @throws MalformedException if it is not the next piece
  void add(Bytes piece) throws MalformedException {
    chain.read(piece, this::read);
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
      if (kind == BulkImage.END) {
        return in.remaining() == 0;
      } else if (kind == BulkImage.FILE) {
        files.add(in.count(), in.bytes());
      } else {
        add(in.bytes(), in.bytes());
      }
    }
    return false;
  }

  /// Completes the items of one kind.
  private void begin(int next) throws MalformedException {
    boolean isLater = next > kind && next < BulkImage.FIRST_FAMILY + BulkImage.FAMILIES.size();
    if (kind == BulkImage.END || (next != BulkImage.END && !isLater)) {
      throw new MalformedException("image has an item of kind %s after %s".formatted(next, kind));
    }
    files.flush();
    if (loader != null) {
      loader.finish();
      close();
    } else if (!first.isEmpty()) {
      engine.write(first);
    }
    kind = next;
    lastKey = null;
    first = new Batch();
    bytes = 0;
  }

  private void add(Bytes key, Bytes value) throws MalformedException {
    if (lastKey != null && lastKey.compareTo(key) >= 0) {
      throw new MalformedException("image has the entry %s after %s".formatted(key, lastKey));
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
      loader = engine.load(family);
      for (var entry : first.changes()) {
        loader.add(entry.key(), requireNonNull(entry.value()));
      }
    }
  }

  /// Makes the state durable.
  ///
  /// @throws MalformedException if pieces are missing
  Durable finish() throws MalformedException {
    if (at == null || !chain.hasEnded() || !at.equals(Meta.applied(engine))) {
      throw new MalformedException("image is incomplete");
    }
    engine.sync();
    return at;
  }

  @Override
  public void close() {
    if (loader != null) {
      loader.close();
      loader = null;
    }
  }
}
