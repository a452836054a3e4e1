package io.quorate.client;

import io.quorate.client.core.Loop;
import io.quorate.client.core.recipes.Permits;
import java.time.Duration;
import java.util.Optional;

/// Limits how many clients of the cluster do something at the same time. Waiting clients get a
/// permit in the order of their arrival.
///
/// All clients must use the same number of permits. If it is lowered, permits that are held remain
/// valid.
public final class DistributedSemaphore {
  private final Acquirer acquirer;
  private final LockListener listener;

  DistributedSemaphore(
      Calls calls, String name, int permits, Duration lease, LockListener listener) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a semaphore needs a name");
    }
    if (permits < 1) {
      throw new IllegalArgumentException("a semaphore needs at least one permit");
    }
    this.acquirer = new Acquirer(calls, name, new Permits(name, permits), lease.toSeconds());
    this.listener = listener;
  }

  public String name() {
    return acquirer.name();
  }

  /// Waits for a permit. Calling [HeldLock#close] gives the permit back.
  public HeldLock acquire() throws InterruptedException {
    return acquirer.acquire(ProcessName.THIS, listener, Loop.FOREVER).orElseThrow();
  }

  /// Waits for a permit for a limited time. Returns nothing if no permit becomes free in that time.
  public Optional<HeldLock> tryAcquire(Duration limit) throws InterruptedException {
    return acquirer.acquire(ProcessName.THIS, listener, Shell.nanos(limit));
  }
}
