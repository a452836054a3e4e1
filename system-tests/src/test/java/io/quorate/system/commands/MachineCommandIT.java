package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.ByteCounter;
import io.quorate.system.Cluster;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// `quorate machine status` during the upgrade of a machine's code.
class MachineCommandIT {
  @AutoClose private final EmbeddedCluster cluster = EmbeddedCluster.start();

  private Cluster.Ran status(String... arguments) throws Exception {
    var command = Cluster.quorate("machine", "status");
    command.add("--endpoints=" + cluster.addresses().getFirst());
    command.addAll(List.of(arguments));
    return Cluster.run(command);
  }

  private JsonObject json() throws Exception {
    var all = JsonParser.parseString(status("sums", "-o=json").success()).getAsJsonObject();
    return all.getAsJsonArray("machines").get(0).getAsJsonObject();
  }

  @Test
  void statusFollowsAnUpgrade() throws Exception {
    try (var client = cluster.connect()) {
      client.groups().create("plain");
      assertThat(status().success()).isEqualTo("no group has a machine");
      var refused = status("plain");
      assertThat(refused.exit()).isEqualTo(1);
      assertThat(refused.err()).hasLineCount(1).contains("the group plain has no machine");

      var old = client.replicate("sums", "raft", ByteCounter.type(1));
      try (var upgraded = client.replicate("sums", "raft", ByteCounter.type(2))) {
        assertThat(status().success())
            .hasLineCount(6)
            .containsPattern("sums +byte-counter +1 +0 +1 +0 +0 B +1 of version 1, 1 of version 2")
            .containsPattern(
                "sums +\\w+ +\\S+ %s +2 +0 +0".formatted(ProcessHandle.current().pid()));

        old.close();
        await().atMost(PATIENCE).until(() -> upgraded.version() == 2);
        var machine = json();
        assertThat(machine.get("version").getAsInt()).isEqualTo(2);
        assertThat(machine.getAsJsonObject("snapshot").get("version").getAsInt()).isEqualTo(1);
        assertThat(machine.getAsJsonArray("copies")).hasSize(1);

        ByteCounter.causeSnapshot(upgraded);
      }
      assertThat(json())
          .isEqualTo(
              JsonParser.parseString(
                  """
                  {group: sums, type: 'byte-counter', copies: [], position: %1$s, positionIsExact: true,
                    snapshot: {version: 2, position: %1$s, bytes: 8}}
                  """
                      .formatted(ByteCounter.COMMANDS_PER_SNAPSHOT)));
    }
  }
}
