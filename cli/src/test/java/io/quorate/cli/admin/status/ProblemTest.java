package io.quorate.cli.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemTest {
  @Test
  void problemOfSeveralNodesStandsOnce() {
    var problems =
        List.of(
            new Problem("a:1", "knows no leader"),
            new Problem("a:1", "its disk is full"),
            new Problem("", "cannot connect to c:3: connection refused"),
            new Problem("https://[::1]:2", "knows no leader"));

    assertThat(Problem.lines(problems))
        .containsExactly(
            "each of a:1, https://[::1]:2: knows no leader",
            "a:1: its disk is full",
            "cannot connect to c:3: connection refused");
  }
}
