package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.connection.Headers;
import io.quorate.base.accounts.Charge;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The status code under which a call counts that its client has cancelled.
class CancelledCallsTest {
  /// The codes under which any call has been counted. Called on the node loop.
  static List<String> codesIn(RpcCounters counters) {
    var codes = new ArrayList<String>();
    for (var method : counters.methods()) {
      method.forEachCode((code, count) -> {
        if (count > 0) {
          codes.add(code);
        }
      });
    }
    return codes;
  }

  @ParameterizedTest
  @CsvSource({
    "5000, 5000, true",
    "4990, 5000, true",
    "4000, 5000, false",
    "500, 1000, false",
    // The Java client has rounded up timeouts of 1 s and 100 ms.
    "1000, 1200, true",
    "100, 200, true",
    "10, 200, false"
  })
  void onlyACancellationNearTheTimeoutIsADeadline(long millis, long timeout, boolean isDeadline) {
    assertThat(CallHead.isDeadline(MILLISECONDS.toNanos(millis), MILLISECONDS.toNanos(timeout)))
        .isEqualTo(isDeadline);
  }

  @Test
  void callWithoutATimeoutHasNoDeadline() {
    assertThat(CallHead.isDeadline(SECONDS.toNanos(86_400), Charge.NEVER)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1n, DeadlineExceeded", "1H, Canceled"})
  void callInTheNodesProcessCountsByItsTimeout(String timeout, String code) throws Exception {
    var loops = TestLoops.withClientLoops(0);
    try {
      var counters = new RpcCounters();
      var hasArrived = new CountDownLatch(1);
      Rpc range = (_, _, _) -> hasArrived.countDown();
      var methods = new RpcMethods(Map.of("etcdserverpb.KV/Range", range), Map.of());
      var services =
          new RpcServices(
              methods, counters, Runnable::run, loops.clients(), loops.accounts(8 << 20), false);
      var call =
          new DirectPort(services, loops.clients(), 1 << 20)
              .open("etcdserverpb.KV/Range", Map.of(Headers.TIMEOUT, timeout), new Ignoring());
      call.send(new byte[0]);
      call.halfClose();
      assertThat(hasArrived.await(PATIENCE_SECONDS, SECONDS)).isTrue();

      call.cancel();

      assertThat(loops.node().submit(() -> codesIn(counters)).get(PATIENCE_SECONDS, SECONDS))
          .containsExactly(code);
    } finally {
      loops.end();
    }
  }

  private static final class Ignoring implements DirectPort.Listener {
    @Override
    public void onResponse(byte[] response) {}

    @Override
    public void onClose(int code, String text, Map<String, String> trailers) {}
  }
}
