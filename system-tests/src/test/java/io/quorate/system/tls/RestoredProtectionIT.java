package io.quorate.system.tls;

import static io.quorate.system.tls.Pki.inDays;
import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores the data of a cluster that has no users, and admits only clients with a certificate.
class RestoredProtectionIT {
  @TempDir Path directory = Path.of("");

  private static Ran withCertificate(Cluster cluster, Pki pki, String... arguments)
      throws Exception {
    var command = Cluster.quorate(arguments);
    command.add("--endpoints=https://" + cluster.endpoint(1));
    command.addAll(pki.clientFlags("root"));
    return Cluster.run(command);
  }

  private static String[] clientTls(Cluster cluster, Pki pki, boolean verifies) {
    var urls =
        cluster.flags(1).stream()
            .map(flag -> flag.contains("client-urls") ? flag.replace("http:", "https:") : flag);
    var files =
        pki.flags("n1").stream()
            .filter(flag ->
                flag.matches("--(cert|key)-file.*") || (verifies && flag.startsWith("--trusted")));
    return Stream.concat(urls, files).toArray(String[]::new);
  }

  private void extractFromArchive(Cluster cluster, Pki pki, Path result) throws Exception {
    var archive = directory.resolve("archive").toString();
    var run =
        Cluster.quorate("backup", "run", archive, "--endpoints=https://" + cluster.endpoint(1));
    run.addAll(pki.clientFlags("root"));
    var log = directory.resolve("archive.log");
    var process =
        new ProcessBuilder(run).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Awaitility.await("the first base")
          .atMost(PATIENCE)
          .until(() -> Files.readString(log).contains("generation 1 is complete"));
    } finally {
      process.destroy();
      process.waitFor();
    }
    Cluster.run(Cluster.quorate("backup", "extract", archive, result.toString())).success();
  }

  private static void assertRefused(Ran ran) {
    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.err()).contains("needed a certificate", "--accept open-access");
  }

  @Test
  void restoreDoesNotDropTheDemandForCertificates() throws Exception {
    var pki = Pki.create("restored-protection");
    pki.files().addNode("n1", List.of(), inDays(365));
    var file = directory.resolve("default.db");
    var extracted = directory.resolve("extracted");
    try (var cluster = Cluster.of(1, "protected")) {
      cluster.startWith(1, clientTls(cluster, pki, true));
      cluster.awaitReady(1);
      withCertificate(cluster, pki, "put", "secret", "value").success();
      withCertificate(cluster, pki, "snapshot", "save", file.toString()).success();
      withCertificate(cluster, pki, "group", "restore", "copy", file.toString()).success();
      extractFromArchive(cluster, pki, extracted);
    }

    try (var cluster = Cluster.of(1, "still-protected")) {
      cluster.restore(1, extracted).success();
      cluster.start(1);
      assertThat(cluster.awaitExit(1)).isEqualTo(2);
      assertThat(cluster.log(1)).contains("--trusted-ca-file", "--accept open-access");

      cluster.startWith(1, clientTls(cluster, pki, true));
      cluster.awaitReady(1);
      assertThat(withCertificate(cluster, pki, "get", "secret").success()).contains("value");

      // Later flags are the operator's own change. This node ignores the command's certificate.
      assertThat(cluster.terminate(1)).isZero();
      cluster.startWith(1, clientTls(cluster, pki, false));
      cluster.awaitReady(1);
      assertRefused(withCertificate(cluster, pki, "group", "restore", "copy", file.toString()));
    }

    try (var cluster = Cluster.of(1, "opened")) {
      cluster.restore(1, file, "--accept=open-access").success();
      cluster.startAll();
      assertRefused(cluster.command("group", "restore", "copy", file.toString()));
      var misspelled =
          cluster.command("group", "restore", "copy", file.toString(), "--accept=open");
      assertThat(misspelled.err()).contains("open-access, other-users").doesNotContain("OPEN_");
      cluster
          .command("group", "restore", "copy", file.toString(), "--accept=open-access")
          .success();
    }
  }
}
