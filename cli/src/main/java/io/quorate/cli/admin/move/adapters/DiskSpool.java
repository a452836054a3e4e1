package io.quorate.cli.admin.move.adapters;

import io.quorate.base.Bytes;
import io.quorate.move.ports.Scratch;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A queue on disk, whose producer has a thread of its own.
final class DiskSpool implements Scratch.Spool {
  /// The size of one file of the queue. A file is released when it has reached this size and has
  /// been read to its end.
  private static final long FILE_BYTES = 64 << 20;

  /// The maximum size of the queue. Above it, the writer waits for the reader.
  private static final long MAX_BYTES = 8L << 30;

  private final SpoolDirectory directory;
  private final ArrayDeque<FileChannel> files = new ArrayDeque<>();
  private final Thread thread;
  private long readAt;
  private long unread;
  private @Nullable RuntimeException failure;

  DiskSpool(SpoolDirectory directory, Scratch.Producer producer) {
    this.directory = directory;
    this.thread = Thread.ofPlatform().daemon().name("quorate-tail").start(() -> run(producer));
  }

  private void run(Scratch.Producer producer) {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        producer.produce(this::add);
      }
    } catch (RuntimeException e) {
      synchronized (this) {
        failure = e;
        notifyAll();
      }
    }
  }

  private synchronized void add(Bytes item) {
    try {
      while (unread > MAX_BYTES) {
        wait();
      }
      if (files.isEmpty() || files.getLast().position() >= FILE_BYTES) {
        files.add(directory.newFile());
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
      throw directory.failure(e);
    } catch (InterruptedException e) {
      throw SystemClock.interrupted();
    }
  }

  @Override
  public synchronized @Nullable Bytes poll(Duration time) {
    try {
      long end = System.nanoTime() + time.toNanos();
      while (unread == 0 && failure == null && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
      if (unread == 0 && failure != null && time.isPositive()) {
        throw failure;
      } else if (unread == 0) {
        return null;
      } else if (readAt == files.getFirst().position()) {
        files.removeFirst().close();
        readAt = 0;
      }
      var item = read(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
      notifyAll();
      return Bytes.of(item);
    } catch (IOException e) {
      throw directory.failure(e);
    } catch (InterruptedException e) {
      throw SystemClock.interrupted();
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
  public void close() {
    thread.interrupt();
    try {
      thread.join();
      while (!files.isEmpty()) {
        files.removeFirst().close();
      }
    } catch (IOException e) {
      throw directory.failure(e);
    } catch (InterruptedException e) {
      throw SystemClock.interrupted();
    }
  }
}
