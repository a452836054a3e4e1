package io.quorate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GeneratorTest {
  @Test
  void allRequestsAreAnsweredWithinTheLimit() throws InterruptedException {
    var later = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS);
    var open = new AtomicInteger();
    Generator.Request request =
        () -> {
          assertThat(open.incrementAndGet()).isLessThanOrEqualTo(4);
          return CompletableFuture.runAsync(open::decrementAndGet, later);
        };
    var result = new Generator(4).run(sent -> sent < 20, _ -> request);
    assertThat(open).hasValue(0);
    assertThat(result.count()).isEqualTo(20);
    assertThat(result.p50()).isGreaterThanOrEqualTo(2_000);
  }

  @Test
  void aFailedRequestEndsTheMeasurement() {
    Generator.Request request = () -> CompletableFuture.failedFuture(new IOException("refused"));
    assertThatThrownBy(() -> new Generator(4).run(_ -> true, _ -> request))
        .hasRootCauseMessage("refused");
  }
}
