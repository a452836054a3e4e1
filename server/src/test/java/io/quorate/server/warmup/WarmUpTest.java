package io.quorate.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class WarmUpTest {
  /// On a busy machine, a short warm-up may end before any call is answered. So each attempt is
  /// twice as long as the one before, up to this limit.
  private static final int MAX_SECONDS = 32;

  @TempDir Path directory = Path.of("");

  private ServerConfig config(String... more) {
    var flags = new ArrayList<>(List.of("--data-dir=" + directory.resolve("data")));
    flags.addAll(List.of(more));
    return ServerConfig.parse(flags, Map.of());
  }

  @ParameterizedTest
  @MethodSource("io.quorate.node.settings.Protocols#names")
  void warmUpServesAndLeavesNoFiles(String protocol) throws Exception {
    long calls = 0;
    for (int seconds = 2; seconds <= MAX_SECONDS && calls == 0; seconds *= 2) {
      var config = config("--warm-up=" + seconds + "s", "--protocol=" + protocol);
      var result = WarmUp.run(config, WarmUpTime.of(config));
      assertThat(result.took()).isGreaterThan(Duration.ofSeconds(seconds));
      calls = result.calls();
      assertThat(config.dataDir()).isEmptyDirectory();
    }
    assertThat(calls).isPositive();
  }

  @Test
  void remainsOfAKilledProcessAreDeleted() throws Exception {
    var left = directory.resolve("data/warm-up/warm0/journal");
    Files.createDirectories(left);
    Files.writeString(left.resolve("1.log"), "torn");
    var config = config("--warm-up=1ms");
    WarmUp.run(config, WarmUpTime.of(config));
    assertThat(config.dataDir()).isEmptyDirectory();
  }

  /// The warm-up avoids the ports of all members, because another node of the cluster may start on
  /// this machine.
  @Test
  void configuredPortsAreAvoided() {
    var config =
        config(
            "--listen-client-urls=http://127.0.0.1:1001",
            "--advertise-client-urls=http://127.0.0.1:1002",
            "--listen-peer-urls=http://127.0.0.1:1003",
            "--initial-advertise-peer-urls=http://127.0.0.1:1004",
            "--initial-cluster=default=http://127.0.0.1:1004,n2=http://127.0.0.1:1005",
            "--listen-client-http-urls=http://127.0.0.1:1006",
            "--listen-metrics-urls=http://127.0.0.1:1007",
            "--listen-zookeeper-urls=tcp://127.0.0.1:1008/tree");
    assertThat(WarmUp.portsOf(config))
        .containsExactlyInAnyOrder(1001, 1002, 1003, 1004, 1005, 1006, 1007, 1008);
  }

  @Test
  void failedWarmUpGivesTheReason() throws Exception {
    Files.writeString(directory.resolve("data"), "no directory");
    assertThatThrownBy(() -> WarmUp.run(config(), Duration.ofSeconds(1)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("data");
  }
}
