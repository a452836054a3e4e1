package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.ServerConfig;
import io.quorate.server.zookeeper.sasl.SaslAcceptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SaslStepsTest {
  @Test
  void addressesTakeTurnsAndClosedConnectionsLeaveTheQueue(@TempDir Path directory)
      throws IOException {
    var file = Files.writeString(directory.resolve("jaas"), "Server { m required user_a=\"b\"; };");
    var config = ServerConfig.parse(List.of("--zookeeper-jaas-file=" + file), Map.of());
    var tasks = new ArrayList<Runnable>();
    var steps =
        new SaslSteps(new SaslAcceptor(config.zooKeeper().sasl().orElseThrow()), tasks::add);
    var done = new ArrayList<String>();
    for (int i = 0; i < 5_000; i++) {
      var name = "proxy " + i;
      steps.add("proxy", () -> done.add(name));
    }
    Runnable closed = () -> done.add("closed");
    steps.add("other", closed);
    steps.add("other", () -> done.add("other"));
    steps.remove("other", closed);

    tasks.forEach(Runnable::run);

    assertThat(done)
        .hasSize(5_001)
        .startsWith("proxy 0", "other", "proxy 1")
        .endsWith("proxy 4999");
  }
}
