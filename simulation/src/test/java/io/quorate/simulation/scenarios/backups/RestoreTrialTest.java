package io.quorate.simulation.scenarios.backups;

import io.quorate.node.settings.Protocols;
import io.quorate.simulation.trials.RestoreTrial;
import io.quorate.simulation.world.Draw;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `RestoreTrial`, which throws if a fencing token repeats, or if a watch misses a rollback.
class RestoreTrialTest {
  @ParameterizedTest
  @CsvSource({
    "raft, default",
    "paxos, default",
    "zab, default",
    "raft, orders",
    "paxos, orders",
    "zab, orders"
  })
  void tokensRiseThroughTwoRestoresOfOneBackup(String protocol, String group) {
    for (int seed = 0; seed < Integer.getInteger("restore.seeds", 2); seed++) {
      RestoreTrial.run(new Draw(seed), Protocols.named(protocol), group);
    }
  }
}
