package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `compat/released/build` with a cache of its own, and with a script in the place of Maven.
@Tag(Suite.UPGRADE)
class ReleasedBuildIT {
  @Test
  void twoCallersShareOneBuild(@TempDir Path scratch) throws Exception {
    var builds = scratch.resolve("builds");
    var maven = scratch.resolve("mvn");
    // The pause lets the second caller arrive during the build.
    Files.writeString(maven, "#!/bin/sh\npwd >>\"$BUILDS\"\nsleep 2\n");
    assertThat(maven.toFile().setExecutable(true)).isTrue();
    Callable<String> build =
        () -> {
          var script = Built.ROOT.resolve("compat/released/build").toString();
          var builder = new ProcessBuilder(script, Releases.last());
          builder.environment().put("BUILDS", builds.toString());
          builder.environment().put("XDG_CACHE_HOME", scratch.toString());
          builder.environment().put("PATH", scratch + File.pathSeparator + System.getenv("PATH"));
          return Cluster.run(builder).success();
        };

    try (var callers = Executors.newFixedThreadPool(2)) {
      for (var checkout : callers.invokeAll(List.of(build, build))) {
        assertThat(Path.of(checkout.get(), "pom.xml")).exists();
      }
    }
    assertThat(Files.readAllLines(builds)).hasSize(1);
  }
}
