package io.quorate.cli.admin.move;

import io.quorate.base.Bytes;
import io.quorate.cli.output.FileErrors;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A queue on disk between two threads. Its files have no names, so a killed command leaves nothing
/// behind.
final class Spool implements AutoCloseable {
  /// A file is released when it has reached this size, and was read to its end.
  private static final long FILE_BYTES = 64 << 20;

  /// Above this size, the writer waits for the reader.
  private static final long MAX_BYTES = 8L << 30;

  private final Path directory;
  private final ArrayDeque<FileChannel> files = new ArrayDeque<>();
  private long readAt;
  private long unread;

  Spool(Path directory) {
    this.directory = directory;
  }

  /// Opens a file that only this process can reach.
  static FileChannel newFile(Path directory) throws IOException {
    return FileChannel.open(
        Files.createTempFile(directory, "quorate-move", null),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  static MoveException failure(Path directory, IOException e) {
    return new MoveException(
        "cannot use %s: %s; make room there, or choose another --spool-dir"
            .formatted(directory, FileErrors.reason(directory, e)));
  }

  synchronized void add(Bytes item) {
    try {
      while (unread > MAX_BYTES) {
        wait();
      }
      if (files.isEmpty() || files.getLast().position() >= FILE_BYTES) {
        files.add(newFile(directory));
      }
      var buffer =
          ByteBuffer.allocate(Integer.BYTES + item.length())
              .putInt(item.length())
              .put(item.asByteBuffer())
              .flip();
      while (buffer.hasRemaining()) {
        files.getLast().write(buffer);
      }
      unread += buffer.limit();
      notifyAll();
    } catch (IOException e) {
      throw failure(directory, e);
    } catch (InterruptedException e) {
      throw MoveException.interrupted();
    }
  }

  /// Takes the oldest item; null if none comes within the time.
  synchronized @Nullable Bytes poll(Duration time) {
    try {
      long end = System.nanoTime() + time.toNanos();
      while (unread == 0 && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
      if (unread == 0) {
        return null;
      } else if (readAt == files.getFirst().position()) {
        files.removeFirst().close();
        readAt = 0;
      }
      var item = read(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
      notifyAll();
      return Bytes.of(item);
    } catch (IOException e) {
      throw failure(directory, e);
    } catch (InterruptedException e) {
      throw MoveException.interrupted();
    }
  }

  private byte[] read(int length) throws IOException {
    var buffer = ByteBuffer.allocate(length);
    while (buffer.hasRemaining()) {
      if (files.getFirst().read(buffer, readAt + buffer.position()) < 0) {
        throw new EOFException("the spool is incomplete");
      }
    }
    readAt += length;
    unread -= length;
    return buffer.array();
  }

  @Override
  public synchronized void close() {
    try {
      while (!files.isEmpty()) {
        files.removeFirst().close();
      }
    } catch (IOException e) {
      throw failure(directory, e);
    }
  }
}
