package io.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.scenes.Bulk;
import io.quorate.bench.scenes.MemberChanges;
import io.quorate.bench.systems.Contender.Product;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class OptionsTest {
  private static Options parse(String line) throws IOException {
    var main = new Main();
    new CommandLine(main).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(line.split(" ", -1));
    main.options.check();
    return main.options;
  }

  @Test
  void expensiveScenesRunOnlyInTheLastRound() throws IOException {
    var options = parse("--scenes objects,bulk --once bulk --rounds 2");
    assertThat(options.scenesOf(1)).containsExactly(Scene.OBJECTS);
    assertThat(options.scenesOf(2)).containsExactly(Scene.OBJECTS, Scene.BULK);
  }

  @Test
  void zooKeeperTakesPartOnlyInItsScenes() throws IOException {
    assertThat(parse("--scenes objects").systems())
        .containsExactly(Product.QUORATE, Product.ETCD, Product.ETCD_MLOCK);
    assertThat(parse("--scenes clients").systems()).contains(Product.ZOOKEEPER);
  }

  @Test
  void rowsCanLeaveOutOnlyTheSwitches() throws IOException {
    var options = parse("--rows ^(?!switch)");
    assertThat(options.selectsAny(List.of(MemberChanges.SWITCH))).isFalse();
    assertThat(options.selectsAny(List.of(MemberChanges.replacementName(100)))).isTrue();
    assertThat(options.selectsAny(Bulk.deleteRows(100))).isTrue();
  }

  @Test
  void optionsThatMeasureNothingAreRefused() {
    assertThatThrownBy(() -> parse("--scenes objects --once bulk")).hasMessageContaining("--once");
    assertThatThrownBy(() -> parse("--scenes bulk --only zookeeper"))
        .hasMessageContaining("--only");
    assertThatThrownBy(() -> parse("--column none")).hasMessageContaining("first or warm");
    assertThatThrownBy(() -> parse("--warm-up 0")).hasMessageContaining("at least 1");
  }
}
