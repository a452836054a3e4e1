package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import java.io.BufferedReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ElectCommandIT {
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = EmbeddedCluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static List<String> elect(String... arguments) {
    var all = new ArrayList<>(List.of("elect", "--endpoints=" + cluster.addresses().getFirst()));
    all.add("--timeout=" + PATIENCE_SECONDS); // several JVMs start at once
    all.addAll(List.of(arguments));
    return Cluster.quorate(all.toArray(String[]::new));
  }

  private static String type(BufferedReader lines) throws Exception {
    var object = JsonParser.parseString(lines.readLine()).getAsJsonObject();
    var value = object.has("value") ? " " + object.get("value").getAsString() : "";
    return object.get("type").getAsString() + value;
  }

  @Test
  void nextProcessLeadsWhenTheLeaderIsInterrupted() throws Exception {
    var listener = new ProcessBuilder(elect("job", "--listen", "-o", "json")).start();
    var first = new ProcessBuilder(elect("job", "10.0.0.7:80")).start();
    Process second = null;
    try (var heard = listener.inputReader();
        var out = first.inputReader()) {
      assertThat(out.readLine()).matches("leading job with token \\d+");
      var leader = type(heard);
      assertThat(leader.equals("none") ? type(heard) : leader).isEqualTo("leader 10.0.0.7:80");
      second = new ProcessBuilder(elect("job", "-o", "json", "b")).start();
      try (var notes = second.errorReader();
          var events = second.inputReader()) {
        assertThat(notes.readLine()).startsWith("waiting for the end of 10.0.0.7:80 with token ");
        first.destroy();
        assertThat(first.waitFor()).isZero();
        assertThat(type(events)).isEqualTo("elected");
        // The listener may see that there was no leader for a moment.
        leader = type(heard);
        assertThat(leader.equals("none") ? type(heard) : leader).isEqualTo("leader b");
      }
    } finally {
      listener.destroyForcibly();
      first.destroyForcibly();
      if (second != null) {
        second.destroyForcibly();
      }
    }
  }

  @Test
  void badArgumentsAreRefused() throws Exception {
    assertThat(Cluster.run(elect("job", "--ttl=0")).exit()).isEqualTo(2);
    assertThat(Cluster.run(elect("job", "--", "echo", "true")).err())
        .contains("NAME VALUE -- COMMAND");
    assertThat(Cluster.run(elect("job", "--listen", "--group=missing")).err()).contains("missing");
    assertThat(Cluster.run(elect("")).err()).contains("an election needs a name");
  }
}
