package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import io.quorate.system.Tools;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the JavaScript of the pages with TypeScript and ESLint.
@Tag(Suite.LINT)
class PageSourcesIT {
  @Test
  void scriptsHaveNoTypeErrorsAndNoLint() throws Exception {
    for (var program : List.of("node", "npm")) {
      if (Tools.onPath(program).isEmpty()) {
        throw Tools.missing(program, "install Node.js 26, and npm");
      }
    }
    var check = Path.of("src", "test", "pages", "check").toAbsolutePath();
    var ran = Cluster.run(new ProcessBuilder(check.toString()), Duration.ofMinutes(5));
    assertThat(ran.exit()).as(ran.out() + ran.err()).isZero();
  }
}
