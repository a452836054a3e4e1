package io.quorate.client;

import io.quorate.client.core.CallError;
import io.quorate.client.core.Loop;
import io.quorate.client.core.recipes.LockQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// A lock that one client of the cluster holds at a time, or the read lock of a
/// [DistributedReadWriteLock]. Waiting clients get it in the order of their arrival.
///
/// As a [Lock], it belongs to a thread, which may lock it several times. [#acquire()] and
/// [#tryAcquire] return a lock that does not belong to a thread.
///
/// If the lease of a held lock expires, another client gets the lock. [HeldLock] describes how to
/// protect data in that case.
///
/// If no node answers, `lock()` retries until one client timeout after its lease is lost, and then
/// throws a `QuorateException`. `tryLock(time)` overruns its time by at most two seconds. However,
/// `tryLock()` without a time, and a client's first call, may take the whole client timeout.
public final class DistributedLock implements Lock {
  private final String name;
  private final Acquirer acquirer;
  private final LockListener listener;
  private final Shell shell;
  private final ThreadHolds holds;

  /// Makes the threads that use this object exclude each other, even after the lock is lost. For a
  /// read lock, it admits all threads.
  private final Semaphore turn;

  /// The other lock of the same [DistributedReadWriteLock]: the write lock if this is the read
  /// lock, and the other way round.
  private @Nullable DistributedLock partner;

  DistributedLock(
      Calls calls, String name, boolean isShared, Duration lease, LockListener listener) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a lock needs a name");
    }
    this.name = name;
    this.acquirer = new Acquirer(calls, name, LockQueue.ofLock(name, isShared), lease.toSeconds());
    this.listener = listener;
    this.shell = calls.shell();
    this.holds = shell.threadHolds();
    this.turn = new Semaphore(isShared ? Integer.MAX_VALUE / 2 : 1, true);
  }

  void pairWith(DistributedLock other) {
    partner = other;
  }

  public String name() {
    return name;
  }

  String group() {
    return acquirer.calls().view().group();
  }

  /// Waits for the lock. It does not belong to a thread, and is released by [HeldLock#close].
  public HeldLock acquire() throws InterruptedException {
    return acquirer.acquire(ProcessName.THIS, listener, Loop.FOREVER).orElseThrow();
  }

  /// Waits for the lock for a limited time. Returns nothing if other holders, in this or another
  /// program, keep the lock for longer.
  public Optional<HeldLock> tryAcquire(Duration limit) throws InterruptedException {
    return acquirer.acquire(ProcessName.THIS, listener, Shell.nanos(limit));
  }

  /// Waits for the lock. An interruption does not end the wait.
  ///
  /// @throws IllegalStateException if this thread holds the lock through another object of the same
  ///   client, because it would wait for itself
  @Override
  public void lock() {
    if (!reenter(Loop.FOREVER)) {
      take(
          () -> {
            turn.acquireUninterruptibly();
            return true;
          },
          () -> acquirer.acquireUninterruptibly(listener, Loop.FOREVER));
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    if (!tryLock(Loop.FOREVER, TimeUnit.NANOSECONDS)) {
      throw new IllegalStateException("the wait for lock \"%s\" has no limit".formatted(name));
    }
  }

  /// Takes the lock if it is free.
  @Override
  public boolean tryLock() {
    return reenter(0) || take(turn::tryAcquire, () -> acquirer.acquireUninterruptibly(listener, 0));
  }

  /// Waits for the lock for a limited time, and returns whether this thread got it.
  ///
  /// @throws QuorateException.LockLost if this thread has locked it before and lost it since
  /// @throws IllegalStateException if this thread holds the other lock of the same
  ///   [DistributedReadWriteLock], because it would wait for itself
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    Acquirer.requireNoInterrupt();
    long limit = Shell.nanos(Duration.ofNanos(unit.toNanos(time)));
    long end = shell.now() + limit;
    return reenter(limit)
        || take(
            () -> turn.tryAcquire(limit, TimeUnit.NANOSECONDS),
            () ->
                acquirer.acquire(
                    ProcessName.THIS, listener, limit == 0 ? 0 : Math.max(1, end - shell.now())));
  }

  /// Locks the lock again if this thread holds it, and returns whether it did. Throws if the thread
  /// would wait for itself.
  private boolean reenter(long limit) {
    var held = holds.ofSameName(this);
    var own = held.get(this);
    if (own != null) {
      if (!own.lock.isHeld()) {
        throw new QuorateException.LockLost(name);
      }
      own.count++;
      return true;
    }
    held.forEach((other, hold) -> {
      boolean excludes = !acquirer.isShared() || !other.acquirer.isShared();
      if (other.equals(partner)) {
        throw new IllegalStateException(
            "this thread holds the other lock of \"%s\": release it first".formatted(name));
      } else if (excludes && limit == Loop.FOREVER && hold.lock.isHeld()) {
        throw new IllegalStateException(
            "this thread holds lock \"%s\" already: use the same object to lock it again"
                .formatted(name));
      }
    });
    return false;
  }

  private interface Wait<T, E extends Exception> {
    T run() throws E;
  }

  /// Takes the lock for the current thread. It first waits for the other threads that use this
  /// object, and then for other clients.
  private <E extends Exception> boolean take(
      Wait<Boolean, E> forTurn, Wait<Optional<HeldLock>, E> forLock) throws E {
    if (!awaitTurn(forTurn)) {
      return false;
    }
    Optional<HeldLock> taken = Optional.empty();
    try {
      taken = forLock.run();
    } finally {
      taken.ifPresentOrElse(lock -> holds.add(this, lock), turn::release);
    }
    return taken.isPresent();
  }

  /// Waits for the other threads that use this object. Closing the client ends this wait, and the
  /// following wait for the lock then fails.
  private <E extends Exception> boolean awaitTurn(Wait<Boolean, E> wait) throws E {
    Shell.Dependent waiter =
        () -> {
          turn.release();
          return Shell.done();
        };
    shell.add(waiter);
    try {
      if (shell.isClosing()) {
        throw QuorateException.of(CallError.CLOSED);
      }
      return wait.run();
    } finally {
      shell.remove(waiter);
    }
  }

  /// Releases one hold of the current thread on the lock.
  ///
  /// @throws QuorateException.LockLost if the lock was lost, so that another holder may have run at
  ///   the same time as this thread. The unlock still takes effect, and the thread can lock again
  @Override
  public void unlock() {
    var hold = hold();
    boolean isLost = hold.lock.isLost();
    if (--hold.count == 0) {
      holds.remove(this);
      isLost |= !hold.lock.release();
      turn.release();
    }
    if (isLost) {
      throw new QuorateException.LockLost(name);
    }
  }

  private ThreadHolds.Entry hold() {
    var hold = holds.ofSameName(this).get(this);
    if (hold == null) {
      throw new IllegalMonitorStateException(
          "this thread does not hold lock \"%s\"".formatted(name));
    }
    return hold;
  }

  /// The lock that the current thread holds.
  ///
  /// @throws IllegalMonitorStateException if the current thread does not hold the lock
  public HeldLock held() {
    return hold().lock;
  }

  /// The fencing token of the current thread's lock.
  public long token() {
    return held().token();
  }

  /// Operations that the store runs only while the current thread holds this lock.
  public Guarded guarded() {
    return held().guarded();
  }

  /// Always throws, because a distributed lock does not support conditions.
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }
}
