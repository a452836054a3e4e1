package io.quorate.store.state.snapshot;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.replica.ports.CopyStep;
import io.quorate.replica.ports.Worker;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.storage.engine.EngineException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A snapshot of a store in the file format ([SnapshotFormat]), read in chunks. The size of the
/// file is measured first. Its methods are called on the loop. The reader thread does the work, and
/// reads ahead while the caller sends.
public final class StoreSnapshot {
  /// Size of a chunk in bytes (etcd-M13).
  static final int PART = 32 << 10;

  private static final int PIECE = 64 << 10;

  /// How many bytes of the image one task skips while it measures the file's size. The limit keeps
  /// other reads from waiting long.
  private static final long MEASURED_TOGETHER = 4 << 20;

  /// The number of chunks that one task reads. At most twice as many are held in memory.
  private static final int READ_TOGETHER = 8;

  /// A chunk of the snapshot file.
  ///
  /// @param remaining the number of bytes after this chunk, without the trailer
  /// @param last whether this is the trailer
  public record Chunk(Bytes bytes, long remaining, boolean last) {}

  private final StoreImage image;

  private final Worker reader;
  private final MessageDigest digest = SnapshotFormat.digest();
  private final ArrayDeque<Chunk> ready = new ArrayDeque<>();
  private @Nullable Consumer<Chunk> waiting;
  private boolean hasReadAll;

  private long size;
  private long sent;
  private @Nullable Bytes at;

  /// The bytes to send next, once the buffer [#at] is used up. They are either the beginning of the
  /// file, or the piece of the image whose length prefix is being written.
  private @Nullable Bytes following;

  private boolean reading;
  private boolean closed;
  private Consumer<String> damaged =
      damage -> {
        throw EngineException.damage(damage);
      };

  public StoreSnapshot(StoreImage image, SnapshotFormat.Head head, Worker reader) {
    this.image = image;
    var beginning = SnapshotFormat.beginning(head);
    this.following = beginning;
    this.reader = reader;
    this.size = beginning.length();
  }

  /// The newest revision in the snapshot.
  public long revision() {
    return image.head().revisions().newest();
  }

  /// The directory of groups in the snapshot.
  public GroupDirectory groups() {
    return image.head().groups();
  }

  /// Measures the size of the file, and then runs `then`. This method has to be called before any
  /// chunk is read. The callback is not called if the snapshot is closed meanwhile.
  public void measure(Runnable then) {
    onReader(
        this::measureSome,
        isComplete -> {
          if (isComplete) {
            then.run();
          } else {
            measure(then);
          }
        });
  }

  /// Sets a listener for damaged data that a read finds. It is called instead of the read's
  /// callback. By default, damage stops the node.
  public void onDamage(Consumer<String> listener) {
    damaged = listener;
  }

  private <T> void onReader(Supplier<T> read, Consumer<T> then) {
    var step = new CopyStep<T>(read);
    reading = true;
    reader.run(
        step,
        () -> {
          reading = false;
          var damage = step.damage();
          if (closed) {
            image.close();
          } else if (damage != null) {
            damaged.accept(damage);
          } else {
            then.accept(requireNonNull(step.part()));
          }
        });
  }

  /// Measures the next part of the image, and returns whether the size of the file is now known.
  private boolean measureSome() {
    var length = image.measure(MEASURED_TOGETHER, PIECE);
    if (length != null) {
      size += length.pieces() * Integer.BYTES + length.bytes();
      size += SnapshotFormat.end(size).length();
    }
    return length != null;
  }

  /// Size of the file in bytes, without the trailer.
  public long size() {
    return size;
  }

  /// Passes the next chunk to `then` on the loop, and does so within this call if the chunk was
  /// read ahead. Must not be called after the trailer has been delivered.
  public void next(Consumer<Chunk> then) {
    waiting = then;
    deliver();
  }

  private void deliver() {
    if (!reading && !hasReadAll && !closed && ready.size() <= READ_TOGETHER) {
      onReader(this::readSome, this::onRead);
    }
    var receiver = waiting;
    if (receiver != null && !ready.isEmpty()) {
      waiting = null;
      receiver.accept(ready.removeFirst());
    }
  }

  private void onRead(List<Chunk> chunks) {
    ready.addAll(chunks);
    hasReadAll = chunks.getLast().last();
    deliver();
  }

  private List<Chunk> readSome() {
    var chunks = new ArrayList<Chunk>();
    do {
      chunks.add(read());
    } while (chunks.size() < READ_TOGETHER && !chunks.getLast().last());
    return chunks;
  }

  private Chunk read() {
    if (sent == size) {
      return new Chunk(Bytes.of(digest.digest()), 0, true);
    }
    var out = new WireWriter(PART);
    while (out.length() < PART && sent + out.length() < size) {
      var source = source(size - sent - out.length());
      int taken = Math.min(source.length(), PART - out.length());
      out.raw(source.slice(0, taken));
      at = source.from(taken);
    }
    var bytes = Bytes.of(out.array(), 0, out.length());
    digest.update(bytes.array(), bytes.offset(), bytes.length());
    sent += bytes.length();
    return new Chunk(bytes, size - sent, false);
  }

  /// Returns the next bytes of the file, at least one.
  ///
  /// @param left the number of bytes that the file still lacks
  private Bytes source(long left) {
    if (at != null && !at.isEmpty()) {
      return at;
    }
    if (following != null) {
      var next = following;
      following = null;
      return next;
    }
    var piece = image.next(PIECE);
    if (piece == null) {
      require(
          left <= SnapshotFormat.BLOCK + 4, "the snapshot is %d bytes shorter than measured", left);
      return Bytes.of(new byte[(int) left]);
    }
    following = piece;
    var length = new WireWriter(4);
    length.u32(piece.length());
    return length.toBytes();
  }

  /// Releases the image of the store. The callback of a pending read is not called.
  public void close() {
    closed = true;
    ready.clear();
    if (!reading) {
      image.close();
    }
  }
}
