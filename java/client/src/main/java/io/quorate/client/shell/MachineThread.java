package io.quorate.client.shell;

import io.quorate.client.core.machine.CopyThread;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;

/// The thread of a copy of a machine, with files in the JVM's temporary directory.
public final class MachineThread implements CopyThread {
  private static final long END_MILLIS = 10_000;

  private final LinkedBlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final Executor loop;
  private final Thread thread;

  /// Only the loop uses it.
  private boolean isEnding;

  /// Only the thread uses it.
  private boolean hasEnded;

  public MachineThread(String group, Executor loop) {
    this.loop = loop;
    this.thread = CallbackThreads.thread(this::work, "quorate-machine-" + group);
  }

  private void work() {
    while (!hasEnded) {
      CallbackThreads.runGuarded(next());
    }
  }

  /// Takes the next work, and discards interrupts. Only the user's code interrupts this thread, and
  /// a leftover interrupt would close a file that the next work uses.
  private Runnable next() {
    while (true) {
      try {
        return queue.take();
      } catch (InterruptedException e) {
        // The interrupt is cleared.
      }
    }
  }

  public boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  /// Waits until the machine is closed, unless it blocks. An interrupt ends the wait, and stays
  /// set.
  public void awaitEnd() {
    try {
      thread.join(END_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Queues work. The thread starts with the first work, so a copy that never begins leaves no
  /// thread behind.
  @Override
  public void execute(Runnable work) {
    if (!isEnding) {
      queue.add(work);
      if (thread.getState() == Thread.State.NEW) {
        thread.start();
      }
    }
  }

  @Override
  public void onLoop(Runnable action) {
    loop.execute(action);
  }

  @Override
  public void end() {
    execute(() -> hasEnded = true);
    isEnding = true;
  }

  @Override
  public TemporaryFile newFile() throws IOException {
    var path = Files.createTempFile("quorate-machine-", ".snapshot");
    // On Linux, this removes the name at once. So a killed program leaves no file.
    return new File(
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE));
  }

  private record File(FileChannel channel) implements TemporaryFile {
    /// A channel copies a whole array to native memory, so large ones pass in slices.
    private static final int SLICE_BYTES = 1 << 20;

    @Override
    public OutputStream output() {
      return new FilterOutputStream(Channels.newOutputStream(channel)) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          for (int done = 0; done < length; done += Math.min(length - done, SLICE_BYTES)) {
            out.write(bytes, offset + done, Math.min(length - done, SLICE_BYTES));
          }
        }

        // A machine may close its stream, but the file is still needed.
        @Override
        public void close() {}
      };
    }

    @Override
    public InputStream input() throws IOException {
      return new FilterInputStream(Channels.newInputStream(channel.position(0))) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          return in.read(bytes, offset, Math.min(length, SLICE_BYTES));
        }
      };
    }

    @Override
    public void delete() {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
