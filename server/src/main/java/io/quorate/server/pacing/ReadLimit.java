package io.quorate.server.pacing;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;

/// Reads only as many bytes from a client's connection in each iteration of its loop as the loop
/// can decode in a few milliseconds. A full buffer can hold a thousand calls, and a node that has
/// just started would need a second for them. Other nodes would then elect new leaders.
///
/// Usually that is a single read. After a long iteration, several may share those milliseconds.
/// Otherwise an overloaded loop would fall behind even a modest client, whose renewals and window
/// updates wait behind its requests.
///
/// This class measures the CPU time of the thread, because a pause of the node says nothing about
/// the connection that was being read.
public final class ReadLimit extends DefaultMaxMessagesRecvByteBufAllocator {
  static final int MAX_BYTES = 32 << 10;

  static final int MIN_BYTES = 1 << 10;

  /// The size of a connection's first read, whose cost is not known yet.
  static final int FIRST_BYTES = 4 << 10;

  static final long TURN_NANOS = 4_000_000;

  /// A connection gets one read for each such time that it has waited, up to [#MAX_READS].
  static final long WAIT_NANOS = 8_000_000;

  static final int MAX_READS = 8;

  private final LongSupplier cpuNanos;
  private final LongSupplier nanos;

  public ReadLimit() {
    this(() -> ThreadClock.BEAN.getCurrentThreadCpuTime(), System::nanoTime);
  }

  ReadLimit(LongSupplier cpuNanos, LongSupplier nanos) {
    super(MAX_READS);
    this.cpuNanos = cpuNanos;
    this.nanos = nanos;
  }

  /// Holds the bean that measures a thread's CPU time. The bean is in a class of its own, so that
  /// it is loaded at its first use, and the start of a node does not wait for that.
  private static final class ThreadClock {
    static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
  }

  /// Returns a handler that runs an action after each iteration in which a read has filled its
  /// buffer. More input may then wait at the client, even if a further read has emptied the socket.
  public static ChannelHandler whenBehind(Runnable action) {
    return new ChannelInboundHandlerAdapter() {
      private boolean hasFilled;

      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        var reads = context.channel().unsafe().recvBufAllocHandle();
        hasFilled |= reads.lastBytesRead() == reads.attemptedBytesRead();
        context.fireChannelRead(message);
      }

      @Override
      public void channelReadComplete(ChannelHandlerContext context) {
        if (hasFilled) {
          hasFilled = false;
          action.run();
        }
        context.fireChannelReadComplete();
      }
    };
  }

  @Override
  public ExtendedHandle newHandle() {
    return new Reads();
  }

  /// Sets the size of each read from one connection, and times the decoding of large reads. Netty
  /// decodes the bytes of a read before it completes the read.
  private final class Reads extends MaxMessageHandle {
    private int size = FIRST_BYTES;

    /// The number of bytes whose decoding is being timed in this iteration; 0 if its first read was
    /// too small to be timed.
    private int timedBytes;

    private long beganAt;

    /// The time at which the last timed reads ended.
    private long endedAt = nanos.getAsLong();

    private long readsLeft;

    @Override
    public int guess() {
      return size;
    }

    @Override
    public void lastBytesRead(int bytes) {
      super.lastBytesRead(bytes);
      // Only large reads are timed, because reading the CPU clock takes a system call, which a read
      // with a single request should not pay for.
      if (timedBytes > 0) {
        timedBytes += Math.max(0, bytes);
      } else if (bytes >= Math.min(size, FIRST_BYTES)) {
        timedBytes = bytes;
        beganAt = cpuNanos.getAsLong();
        readsLeft = (nanos.getAsLong() - endedAt) / WAIT_NANOS;
      }
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier hasMore) {
      if (timedBytes == 0 || --readsLeft <= 0 || !super.continueReading(hasMore)) {
        return false;
      }
      long rest = bytesPerTurn() - timedBytes;
      size = Math.clamp(rest, MIN_BYTES, MAX_BYTES);

      return rest >= MIN_BYTES;
    }

    @Override
    public void readComplete() {
      if (timedBytes > 0) {
        size = Math.clamp(bytesPerTurn(), MIN_BYTES, MAX_BYTES);
        timedBytes = 0;
        endedAt = nanos.getAsLong();
      }
    }

    private long bytesPerTurn() {
      return timedBytes * TURN_NANOS / Math.max(1, cpuNanos.getAsLong() - beganAt);
    }
  }
}
