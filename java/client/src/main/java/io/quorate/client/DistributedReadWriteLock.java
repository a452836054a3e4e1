package io.quorate.client;

import java.util.concurrent.locks.ReadWriteLock;

/// A lock that several clients hold for reading, or one for writing. It is fair: a reader waits for
/// earlier writers, and a writer for everyone before it.
///
/// The write lock is the [DistributedLock] of the same name. A thread cannot take one lock while it
/// holds the other.
public final class DistributedReadWriteLock implements ReadWriteLock {
  private final DistributedLock readLock;
  private final DistributedLock writeLock;

  DistributedReadWriteLock(DistributedLock readLock, DistributedLock writeLock) {
    this.readLock = readLock;
    this.writeLock = writeLock;
    readLock.pairWith(writeLock);
    writeLock.pairWith(readLock);
  }

  /// Returns the read lock. Its [DistributedLock#guarded] operations can only read.
  @Override
  public DistributedLock readLock() {
    return readLock;
  }

  @Override
  public DistributedLock writeLock() {
    return writeLock;
  }
}
