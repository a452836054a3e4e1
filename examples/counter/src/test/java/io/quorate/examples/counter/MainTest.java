package io.quorate.examples.counter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class MainTest {
  @Test
  @Timeout(180)
  void allInstancesCountEachVisitOnce() throws IOException {
    var output = new ByteArrayOutputStream();
    try (var nodes = new Nodes(Main.NAMES)) {
      Main.show(nodes, new PrintStream(output, true, UTF_8));
    }
    var expected =
        """
        anna adds 1, and gets 1
        bert adds 2, and gets 3
        cleo adds 7, and gets 10
        anna reads 3010
        bert reads 3010
        cleo reads 3010
        anna reads 5010
        bert reads 5010
        cleo reads 5010
        """;
    var results = output.toString(UTF_8).lines().filter(line -> line.startsWith(" "));
    assertEquals(expected.lines().toList(), results.map(String::strip).toList());
  }
}
