package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests requests that arrive slowly or never completely.
class UnfinishedRequestsTest {
  /// The least that a piece of a message counts.
  private static final long PIECE = ClientPort.READ_BYTES;

  private final UnfinishedRequests requests = new UnfinishedRequests(100 * PIECE);
  private final List<String> refused = new ArrayList<>();

  private ServerStreamTracer begin(String name) {
    var tracer = requests.newServerStreamTracer("Put", new Metadata());
    tracer
        .filterContext(Context.ROOT)
        .run(() ->
            requests
                .ofThisCall()
                .onRefusal(
                    Runnable::run,
                    why -> {
                      assertThat(why.code().number())
                          .isEqualTo(Status.Code.RESOURCE_EXHAUSTED.value());
                      refused.add(name);
                    }));
    return tracer;
  }

  @Test
  void largestRequestIsRefusedAboveTheLimit() {
    var small = begin("small");
    var large = begin("large");
    var late = begin("late");
    small.inboundWireSize(10 * PIECE);
    large.inboundWireSize(60 * PIECE);
    late.inboundWireSize(30 * PIECE);
    assertThat(refused).isEmpty();

    small.inboundWireSize(PIECE);
    assertThat(refused).containsExactly("large");
    assertThat(requests.bytes()).isEqualTo(41 * PIECE);
  }

  /// On a client loop, bytes arrive before the node loop has started the call.
  @Test
  void callLearnsOfARefusalBeforeItsStart() {
    var share = requests.newShare();
    share.hold(101 * PIECE);
    share.onRefusal(Runnable::run, why -> refused.add("late"));
    assertThat(refused).containsExactly("late");
  }

  @Test
  void finishedAndClosedRequestsDoNotCount() {
    for (int i = 0; i < 10; i++) {
      var whole = begin("whole");
      whole.inboundWireSize(90 * PIECE);
      whole.inboundMessageRead(0, 90, -1);
      var gone = begin("gone");
      gone.inboundWireSize(90 * PIECE);
      gone.streamClosed(Status.CANCELLED);
    }
    assertThat(refused).isEmpty();
    assertThat(requests.bytes()).isZero();
  }

  @Test
  void tinyPiecesCountWithTheBuffersThatTheyKeep() {
    var tracer = begin("tiny");
    for (int piece = 0; piece < 100; piece++) {
      tracer.inboundWireSize(1);
    }
    assertThat(refused).isEmpty();
    tracer.inboundWireSize(1);

    assertThat(refused).containsExactly("tiny");
    assertThat(requests.bytes()).isZero();
  }
}
