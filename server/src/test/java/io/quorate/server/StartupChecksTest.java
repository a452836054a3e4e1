package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.server.config.ServerConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartupChecksTest {
  /// In a cluster of several nodes, the flags may differ from the stored options, because the other
  /// nodes may have switched protocol or options while this node was down.
  @ParameterizedTest
  @ValueSource(strings = {"--protocol=zab", "--leader-lease=900"})
  void onlyASingleNodeRefusesOtherOptions(String flag) {
    var config = ServerConfig.parse(List.of(flag), Map.of());
    var own = new ReplicaId(1, 1);
    var shared = Era.first("raft", List.of(own, new ReplicaId(2, 1)));
    assertThatCode(() -> StartupChecks.requireSameOptions(config, shared))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () -> StartupChecks.requireSameOptions(config, Era.first("raft", List.of(own))))
        .hasMessageContaining("quorate protocol switch");
  }
}
