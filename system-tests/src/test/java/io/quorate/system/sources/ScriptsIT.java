package io.quorate.system.sources;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.DebianPrograms;
import io.quorate.system.Suite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks shell scripts with ShellCheck. `ChartScriptsIT` does that for the chart.
@Tag(Suite.LINT)
class ScriptsIT {
  @ParameterizedTest
  @ValueSource(
      strings = {
        ".ci/common",
        ".ci/run",
        ".ci/full",
        ".ci/release",
        ".ci/search",
        ".ci/parts",
        ".ci/tools",
        ".build/package",
        ".build/show-failure",
        ".build/set-version",
        "bench/counts",
        "compat/etcd/check",
        "compat/etcd/find",
        "compat/released/build",
        "compat/released/write",
        "compat/released/write-old",
        "compat/kubernetes/rig",
        "compat/zookeeper/c/build",
        "examples/lint",
        "models/lint",
        "models/run",
        "packaging/archive",
        "packaging/build",
        "packaging/install",
        "packaging/pack",
        "packaging/release"
      })
  void scriptHasNoLint(String script) throws Exception {
    var shellcheck = DebianPrograms.find("shellcheck", "shellcheck").toString();
    Cluster.run(new ProcessBuilder(shellcheck, "-x", script).directory(Built.ROOT.toFile()))
        .success();
  }
}
