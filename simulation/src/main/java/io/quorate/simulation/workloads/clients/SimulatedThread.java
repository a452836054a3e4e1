package io.quorate.simulation.workloads.clients;

import io.quorate.client.core.machine.CopyThread;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.world.Draw;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;

/// Simulates the thread on which a copy of a user's machine runs in a [SimulatedClient]. Its work
/// takes virtual time, and its files are in memory.
public final class SimulatedThread implements CopyThread {
  private static final long STEP = 20_000;

  private final SimulatedClient client;
  private final Draw draw;
  private final Deque<Runnable> work = new ArrayDeque<>();
  private final Deque<Runnable> results = new ArrayDeque<>();
  private long busyUntil;
  private boolean isEnding;
  private int files;

  public SimulatedThread(SimulatedClient client, Draw draw) {
    this.client = client;
    this.draw = draw;
  }

  /// Delays all later work, as a slow command does.
  public void block(long nanos) {
    busyUntil = Math.max(busyUntil, client.nanos()) + nanos;
  }

  @Override
  public void execute(Runnable next) {
    if (!isEnding) {
      work.addLast(next);
      block(draw.delay(STEP));
      client.later(busyUntil - client.nanos(), () -> work.removeFirst().run());
    }
  }

  @Override
  public void onLoop(Runnable action) {
    results.addLast(action);
    client.later(draw.delay(STEP), () -> results.removeFirst().run());
  }

  @Override
  public void end() {
    execute(() -> ViolationException.check(files == 0, "K7", "a copy leaves %s files", files));
    isEnding = true;
  }

  @Override
  public TemporaryFile newFile() {
    files++;
    var bytes = new ByteArrayOutputStream();
    return new TemporaryFile() {
      @Override
      public OutputStream output() {
        return bytes;
      }

      @Override
      public InputStream input() {
        return new ByteArrayInputStream(bytes.toByteArray());
      }

      @Override
      public void delete() {
        files--;
      }
    };
  }
}
