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

/// The thread that runs one copy of a user's state machine. It keeps its temporary files in the
/// JVM's temporary directory.
public final class MachineThread implements CopyThread {
  private static final long END_MILLIS = 10_000;

  private final LinkedBlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final Executor loop;
  private final Thread thread;

  /// Whether the machine's thread has been told to end. Only the client's loop accesses this field.
  private boolean isEnding;

  /// Whether the machine's thread has run its last task. Only that thread accesses this field.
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

  /// Takes the next task from the queue, and discards interrupts. Only the user's code interrupts
  /// this thread, and a leftover interrupt would close a file that the next task uses.
  private Runnable next() {
    while (true) {
      try {
        return queue.take();
      } catch (InterruptedException e) {
        // The exception has cleared the thread's interrupt flag, so the wait simply starts again.
      }
    }
  }

  public boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  /// Waits until the thread has closed the machine and ended. The wait has a time limit, because
  /// the machine may block. An interrupt ends the wait, and the interrupt flag stays set.
  public void awaitEnd() {
    try {
      thread.join(END_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Queues a task for the machine's thread. The thread starts with the first task, so a copy that
  /// never begins leaves no thread behind.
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
    // On Linux, `DELETE_ON_CLOSE` unlinks the file as soon as it is opened, so a killed program
    // leaves no file behind.
    return new File(
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE));
  }

  private record File(FileChannel channel) implements TemporaryFile {
    /// The maximum size of one read or write of the file. A file channel copies a whole array to
    /// native memory, so large arrays are passed in slices.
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

        // Closing this stream does nothing: the user's machine may close it, but the file is still
        // needed.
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
