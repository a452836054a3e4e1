package io.quorate.examples.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MainTest {
  @Test
  void aKilledProcessCatchesUp() throws IOException {
    var output = new ByteArrayOutputStream();
    try (var processes = new Processes(Main.NAMES)) {
      boolean agree = new Main(processes, new PrintStream(output, true, UTF_8)).show();
      assertTrue(agree, output.toString(UTF_8));
      assertEquals(
          List.of("| BOOKS | STOCK |", "| 3     | 8     |"),
          processes.ask("anna", "SELECT COUNT(*) books, SUM(stock) stock FROM books"));
    }
    assertEquals(List.of(), ProcessHandle.current().children().toList());
  }
}
