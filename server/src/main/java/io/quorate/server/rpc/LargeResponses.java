package io.quorate.server.rpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Copies large responses of unary calls to the network buffers outside the event loops, because
/// other calls would have to wait for a copy on a loop. The thread and its buffers exist only while
/// they are in use.
final class LargeResponses {
  /// The size from which a response counts as large. Copying a smaller one takes about as long as
  /// waking the thread.
  private static final int LARGE_BYTES = 512 << 10;

  private final OnDemandThread thread =
      new OnDemandThread("quorate-responses", Duration.ofSeconds(2));

  LargeResponses() {
    var threads = thread.getThreadFactory();
    thread.setThreadFactory(life -> threads.newThread(() -> KeptBuffers.keepDuring(life)));
  }

  ServerMethodDefinition<InputStream, Response> around(
      ServerMethodDefinition<InputStream, Response> method) {
    var handler = method.getServerCallHandler();
    return method.withServerCallHandler(
        (call, headers) -> handler.startCall(new Deferring(call), headers));
  }

  private final class Deferring extends SimpleForwardingServerCall<InputStream, Response> {
    private @Nullable Response large;

    Deferring(ServerCall<InputStream, Response> call) {
      super(call);
    }

    @Override
    public void sendMessage(Response response) {
      if (response.length() < LARGE_BYTES) {
        super.sendMessage(response);
      } else {
        large = response;
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      var response = large;
      large = null;
      if (response == null) {
        super.close(status, trailers);
      } else {
        thread.execute(() -> {
          if (!delegate().isCancelled()) {
            delegate().sendMessage(response);
            delegate().close(status, trailers);
          }
        });
      }
    }
  }
}
