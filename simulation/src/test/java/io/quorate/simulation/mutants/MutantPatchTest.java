package io.quorate.simulation.mutants;

import static io.quorate.simulation.mutants.MutantTest.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that the sources still contain the text that each mutant replaces, and the tests that it
/// names.
class MutantPatchTest {
  @ParameterizedTest
  @MethodSource("io.quorate.simulation.mutants.Mutant#all")
  void fits(Mutant mutant) throws Exception {
    assertThat(mutant.applied(ROOT)).isNotEmpty();
  }

  @ParameterizedTest
  @MethodSource("io.quorate.simulation.mutants.Mutant#all")
  void namesExistingTests(Mutant mutant) throws Exception {
    for (var script : mutant.scripts()) {
      boolean namesTranscript = script.name().endsWith(".txt");
      assertThat(MutantTest.ORIGINAL.hasMethodFor(script) || namesTranscript)
          .as("%s exists", script)
          .isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"no such text, nowhere", "default void, more than once"})
  void unmatchedPatchIsRefused(String text, String where) {
    var file = "simulation/src/main/java/io/quorate/simulation/checks/Checker.java";
    var patch = new Mutant.Patch(file, text, "");
    var mutant = new Mutant("M00", "None.", "raft", 1, List.of(), List.of(patch));
    assertThatThrownBy(() -> mutant.applied(ROOT)).hasMessageContaining("occurs " + where);
  }
}
