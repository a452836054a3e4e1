package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests a three-node cluster with `etcd3`, an npm client. See `src/test/node/etcd3.js`.
class NodeClientIT {
  private static final Path SOURCE = Path.of("src", "test", "node");
  private static final Path DIRECTORY = Path.of("target", "node").toAbsolutePath();

  private static Path node = Path.of("node");

  /// The packages are cached in `target/` until the lock file changes.
  @BeforeAll
  static void install() throws Exception {
    var remedy = "install Node.js 26, and npm";
    node = Tools.onPath("node").orElseThrow(() -> Tools.missing("node", remedy));
    var npm = Tools.onPath("npm").orElseThrow(() -> Tools.missing("npm", remedy));
    Files.createDirectories(DIRECTORY);
    var installed = DIRECTORY.resolve("installed-lock.json");
    if (!Files.exists(installed)
        || Files.mismatch(installed, SOURCE.resolve("package-lock.json")) >= 0) {
      copy(".npmrc", ".npmrc");
      copy("package.json", "package.json");
      copy("package-lock.json", "package-lock.json");
      var ran =
          Cluster.run(
              new ProcessBuilder(npm.toString(), "ci").directory(DIRECTORY.toFile()),
              Programs.INSTALL_TIME);
      if (ran.exit() != 0) {
        throw Tools.missing("etcd3", "npm ci says " + ran.err());
      }
      copy("package-lock.json", installed.getFileName().toString());
    }
    copy("etcd3.js", "etcd3.js");
  }

  private static void copy(String from, String to) throws IOException {
    Files.copy(SOURCE.resolve(from), DIRECTORY.resolve(to), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void nodeClientWorks() throws Exception {
    try (var cluster = EmbeddedCluster.builder().nodes(3).start()) {
      var urls =
          cluster.addresses().stream()
              .map(address -> "http://" + address)
              .collect(Collectors.joining(","));
      var program = DIRECTORY.resolve("etcd3.js").toString();
      var ran = Cluster.run(List.of(node.toString(), program, urls));
      assertThat(ran.exit()).as(ran.err()).isZero();
      assertThat(ran.out().lines())
          .containsExactlyInAnyOrder(
              "keys", "transactions", "watches", "leases", "locks", "softwareTransactions");
    }
  }
}
