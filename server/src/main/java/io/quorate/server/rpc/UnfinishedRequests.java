package io.quorate.server.rpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.services.rpc.RpcError;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the memory of incomplete requests, which clients might never finish. Above a total limit,
/// the largest request is refused. All loops share it.
public final class UnfinishedRequests extends ServerStreamTracer.Factory {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedRequests.class);
  private static final Context.Key<Tracer> TRACER = Context.key("quorate-incoming");
  private static final RpcError TOO_MANY =
      RpcError.of(
          Failure.TOO_MANY_INCOMPLETE,
          "quorate: too many incomplete requests; nothing was done, try again");
  private static final long WARNING_INTERVAL = TimeUnit.MINUTES.toNanos(1);

  private final long limit;
  private final Set<Share> unfinished = new LinkedHashSet<>();
  private long bytes;
  private long nextWarning = System.nanoTime();

  /// @param limit total number of bytes of incomplete requests
  UnfinishedRequests(long limit) {
    this.limit = limit;
  }

  /// The share of the call that is starting. For gRPC, it also counts messages while they arrive.
  Share ofThisCall() {
    var tracer = TRACER.get();
    return tracer == null ? new Share() : tracer.share;
  }

  public Share newShare() {
    return new Share();
  }

  synchronized long bytes() {
    return bytes;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Tracer();
  }

  private void refuseLargest() {
    Share largest = null;
    for (var each : unfinished) {
      if (largest == null || each.held > largest.held) {
        largest = each;
      }
    }
    if (largest != null) {
      largest.hold(0);
      largest.isRefused = true;
      largest.refusal.run();
    }
    long now = System.nanoTime();
    if (now - nextWarning >= 0) {
      nextWarning = now + WARNING_INTERVAL;
      LOG.warn("incomplete requests take more than {} bytes: the largest are refused", limit);
    }
  }

  /// The bytes of one call.
  public final class Share {
    private Runnable refusal = () -> {};
    private long held;
    private volatile boolean isRefused;

    private Share() {}

    /// Sets how the call ends if its request is refused, or has been.
    ///
    /// @param loop the loop of the call; runs a task after the current one
    public Share onRefusal(Executor loop, Consumer<RpcError> call) {
      synchronized (UnfinishedRequests.this) {
        refusal = () -> loop.execute(() -> call.accept(TOO_MANY));
        if (isRefused) {
          refusal.run();
        }
      }
      return this;
    }

    /// Whether the call is about to fail. Then its request must not be run. Another loop may refuse
    /// it as long as it holds bytes.
    public boolean isRefused() {
      return isRefused;
    }

    /// Sets the number of bytes that the call keeps now. It must be 0 in the end.
    public void hold(long now) {
      synchronized (UnfinishedRequests.this) {
        add(now - held);
      }
    }

    private void add(long more) {
      synchronized (UnfinishedRequests.this) {
        if (more == 0) {
          return;
        } else if (held == 0) {
          unfinished.add(this);
        } else if (held + more == 0) {
          unfinished.remove(this);
        }
        held += more;
        bytes += more;
        if (more > 0 && bytes > limit) {
          refuseLargest();
        }
      }
    }
  }

  private final class Tracer extends ServerStreamTracer {
    private final Share share = new Share();

    @Override
    public Context filterContext(Context context) {
      return context.withValue(TRACER, this);
    }

    /// gRPC copies no piece of a message, so each piece keeps the buffer into which it was read.
    @Override
    public void inboundWireSize(long more) {
      share.add(Math.max(more, ClientPort.READ_BYTES));
    }

    @Override
    public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
      share.hold(0);
    }

    @Override
    public void streamClosed(Status status) {
      share.hold(0);
    }
  }
}
