package io.quorate.bench.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class H2loadTest {
  private static String output(int bodyBytes) {
    return "traffic: 9KB (9000) total, 80B (80) headers (space savings 38.46%%), 1KB (%s) data"
        .formatted(bodyBytes);
  }

  @Test
  void callsWithoutABodyEndTheMeasurement() throws IOException {
    H2load.checkBodies(output(30), output(3_010), 100, 1);
    assertThatThrownBy(() -> H2load.checkBodies(output(30), output(2_970), 100, 1))
        .hasMessageContaining("calls have failed");
    assertThatThrownBy(() -> H2load.checkBodies(output(0), output(0), 100, 1))
        .hasMessageContaining("calls have failed");
  }
}
