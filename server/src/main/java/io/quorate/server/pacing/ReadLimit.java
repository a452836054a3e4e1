package io.quorate.server.pacing;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;

/// Reads a client's connection once in each iteration of its loop, and only as many bytes as the
/// loop can decode in a few milliseconds. A full buffer can hold a thousand calls, and a node that
/// has just started would need a second for them. Other nodes would then elect new leaders.
///
/// This class measures the CPU time of the thread, because a pause of the node says nothing about
/// the connection that was being read.
public final class ReadLimit extends DefaultMaxMessagesRecvByteBufAllocator {
  static final int MAX_BYTES = 32 << 10;

  static final int MIN_BYTES = 1 << 10;

  /// The size of a connection's first read, whose cost is not known yet.
  static final int FIRST_BYTES = 4 << 10;

  static final long TURN_NANOS = 4_000_000;

  private final LongSupplier cpuNanos;

  public ReadLimit() {
    this(() -> ThreadClock.BEAN.getCurrentThreadCpuTime());
  }

  ReadLimit(LongSupplier cpuNanos) {
    super(1);
    this.cpuNanos = cpuNanos;
  }

  /// Holds the bean that measures a thread's CPU time. The bean is in a class of its own, so that
  /// it is loaded at its first use, and the start of a node does not wait for that.
  private static final class ThreadClock {
    static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
  }

  @Override
  public ExtendedHandle newHandle() {
    return new Reads();
  }

  /// Sets the size of each read from one connection, and times the decoding of large reads. Netty
  /// decodes the bytes of a read before it completes the read.
  private final class Reads extends MaxMessageHandle {
    private int size = FIRST_BYTES;

    /// The number of bytes whose decoding is being timed; 0 if the current read is too small to be
    /// timed.
    private int timedBytes;

    private long beganAt;

    @Override
    public int guess() {
      return size;
    }

    @Override
    public void lastBytesRead(int bytes) {
      super.lastBytesRead(bytes);
      // Only large reads are timed, because reading the CPU clock takes a system call, which a read
      // with a single request should not pay for.
      if (bytes >= Math.min(size, FIRST_BYTES)) {
        timedBytes = bytes;
        beganAt = cpuNanos.getAsLong();
      }
    }

    @Override
    public void readComplete() {
      if (timedBytes > 0) {
        long took = Math.max(1, cpuNanos.getAsLong() - beganAt);
        size = Math.clamp(timedBytes * TURN_NANOS / took, MIN_BYTES, MAX_BYTES);
        timedBytes = 0;
      }
    }
  }
}
