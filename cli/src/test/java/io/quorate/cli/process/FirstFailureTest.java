package io.quorate.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.store.storage.engine.EngineException;
import org.junit.jupiter.api.Test;

class FirstFailureTest {
  @Test
  void saysWhatToDoAfterDamage() {
    assertThat(FirstFailure.explain("n2", EngineException.damage("cannot read data/store")))
        .isEqualTo(
            "cannot read data/store; acknowledged writes are safe; a restart does not repair the"
                + " damage; if the other nodes have a quorum, empty this node's data directory,"
                + " start it again, and run quorate member replace n2");
    assertThat(FirstFailure.explain("n2", new EngineException("cannot read data/store")))
        .isEqualTo("cannot read data/store; acknowledged writes are safe");
  }
}
