package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.PrivateNetwork;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Leaders fall sick during an upgrade from 0.7.0, which knows no sick nodes: see [SickUpgradeRun].
@Tag(Suite.UPGRADE)
class SickUpgradeIT {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void mixedClusterSurvivesSickLeaders(String protocol) throws Exception {
    var release = Releases.build("0.7.0").toString();
    var ran = PrivateNetwork.run(Duration.ofMinutes(10), SickUpgradeRun.class, release, protocol);
    assertThat(ran.exit()).as(ran.err()).isZero();
  }
}
