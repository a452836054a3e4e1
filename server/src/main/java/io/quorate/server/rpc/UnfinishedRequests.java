package io.quorate.server.rpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the memory of incomplete requests, which clients might never finish. Above a total limit,
/// the largest request is refused. Used only on the node's loop.
public final class UnfinishedRequests extends ServerStreamTracer.Factory {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedRequests.class);
  private static final Context.Key<Tracer> TRACER = Context.key("quorate-incoming");
  private static final String TOO_MANY =
      "quorate: too many incomplete requests; nothing was done, try again";
  private static final long WARNING_INTERVAL = TimeUnit.MINUTES.toNanos(1);

  /// Ends a call whose request is refused.
  public interface Refusal {
    void fail(int code, String text);
  }

  private final long limit;
  private final Executor later;
  private final Set<Share> unfinished = new LinkedHashSet<>();
  private long bytes;
  private long nextWarning = System.nanoTime();

  /// @param limit total number of bytes of incomplete requests
  /// @param later runs tasks on the loop after the current read
  UnfinishedRequests(long limit, Executor later) {
    this.limit = limit;
    this.later = later;
  }

  /// The share of the call that is starting. For gRPC, it also counts messages while they arrive.
  ///
  /// @param call ends the call if its request is refused
  public Share ofThisCall(Refusal call) {
    var tracer = TRACER.get();
    var share = tracer == null ? new Share() : tracer.share;
    share.call = call;
    return share;
  }

  long bytes() {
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
      var call = largest.call;
      largest.hold(0);
      largest.isRefused = true;
      if (call != null) {
        later.execute(() -> call.fail(Status.Code.RESOURCE_EXHAUSTED.value(), TOO_MANY));
      }
    }
    long now = System.nanoTime();
    if (now - nextWarning >= 0) {
      nextWarning = now + WARNING_INTERVAL;
      LOG.warn("incomplete requests take more than {} bytes: the largest are refused", limit);
    }
  }

  /// The bytes of one call.
  public final class Share {
    private @Nullable Refusal call;
    private long held;
    private boolean isRefused;

    private Share() {}

    /// Whether the call is about to fail. Then its request must not be run.
    public boolean isRefused() {
      return isRefused;
    }

    /// Sets the number of bytes that the call keeps now. It must be 0 in the end.
    public void hold(long now) {
      long more = now - held;
      if (more == 0) {
        return;
      }
      if (held == 0) {
        unfinished.add(this);
      } else if (now == 0) {
        unfinished.remove(this);
      }
      held = now;
      bytes += more;
      if (more > 0 && bytes > limit) {
        refuseLargest();
      }
    }
  }

  private final class Tracer extends ServerStreamTracer {
    private final Share share = new Share();

    @Override
    public Context filterContext(Context context) {
      return context.withValue(TRACER, this);
    }

    @Override
    public void inboundWireSize(long more) {
      share.hold(share.held + more);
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
