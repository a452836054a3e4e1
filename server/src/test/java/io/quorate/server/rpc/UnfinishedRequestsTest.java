package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class UnfinishedRequestsTest {
  @Test
  void tinyPiecesCountWithTheBuffersThatTheyKeep() throws Exception {
    var unfinished = new UnfinishedRequests(10L * ClientPort.READ_BYTES);
    var tracer = unfinished.newServerStreamTracer("etcdserverpb.KV/Put", new Metadata());
    var codes = new ArrayList<Integer>();
    tracer
        .filterContext(Context.ROOT)
        .call(unfinished::ofThisCall)
        .onRefusal(Runnable::run, (code, _) -> codes.add(code));

    for (int piece = 0; piece < 10; piece++) {
      tracer.inboundWireSize(1);
    }
    assertThat(codes).isEmpty();
    tracer.inboundWireSize(1);

    assertThat(codes).containsExactly(Status.Code.RESOURCE_EXHAUSTED.value());
    assertThat(unfinished.bytes()).isZero();
  }
}
