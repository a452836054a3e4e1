package io.quorate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Server;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LiveTableTest {
  /// A closed client throws, as after Ctrl-C.
  @Test
  void noNodeIsPolledAfterTheEnd() throws Exception {
    var asked = new AtomicInteger();
    var out = new StringWriter();
    LiveTable.Source node =
        () -> {
          asked.incrementAndGet();
          return new Server.Summary("n1", "leader", "n1", "7", 8, 9);
        };
    var table = new LiveTable(List.of(node), new PrintWriter(out));
    table.show();
    assertThat(out.toString()).contains("n1", "leader", "7", "8", "9");
    table.end();
    table.show();
    assertThat(asked).hasValue(1);
  }
}
