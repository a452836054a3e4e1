package io.quorate.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Version;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The Helm chart. The logs of its pods are in `target/it/chart`.
@Tag(Programs.TAG)
@Timeout(2_400)
class ChartIT {
  @TempDir Path home = Path.of("");

  private static Path programs() throws Exception {
    return Programs.fromCondaForge(
        "kubernetes-server=1.34.3", "kubernetes-client=1.34.3", "kubernetes-helm=4.2.0");
  }

  /// Runs helm without a cluster.
  private Ran helm(String... arguments) throws Exception {
    var helm = programs().resolve("helm").toString();
    var command =
        new ArrayList<>(List.of("env", "-i", "HOME=" + home, helm, "--kubeconfig=/dev/null"));
    command.addAll(List.of(arguments));
    return Cluster.run(command);
  }

  @Test
  void clusterKeepsItsDataThroughAllChanges() throws Exception {
    var ran = PrivateNetwork.run(Duration.ofMinutes(25), ChartRun.class, programs().toString());
    System.out.println(ran.success());
  }

  @Test
  void chartPassesTheLinterAndNamesThisVersion() throws Exception {
    helm("lint", "--strict", Release.CHART).success();
    assertThat(helm("template", "shop", Release.CHART).success())
        .contains("image: \"quorate:%s\"".formatted(Version.QUORATE));
  }

  @Test
  void alertsOfAReleaseSelectOnlyItsJob() throws Exception {
    var values = "monitoring.podMonitor=true,monitoring.alerts=true";
    assertThat(helm("template", "a", Release.CHART, "--namespace=b", "--set", values).success())
        .contains("replacement: b/a-quorate", "up{job=\"b/a-quorate\"}")
        .doesNotContain("job=~");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=0                 | use 1, or 3 to 9
          replicas=2                 | use 1, or 3 to 9
          replicaCount=5             | replicaCount
          backup.keep=0              | /backup/keep
          backup.keep=null           | missing property 'keep'
          shrink=null                | missing property 'shrink'
          image.repository=r/q:0.4.0 | move its version to image.tag
          image.tag=sha256:abc       | write it as 0.4.0
          storage.size=10GB          | /storage/size
          flags.initial-cluster=a    | remove it from flags
          flags.--protocol=zab       | leave out the dashes
          tls.clientSecret=root      | set tls.serverSecret too
          restore.claim=backups      | needs replicas=1
          monitoring.alerts=true     | set monitoring.podMonitor=true too
          """)
  void wrongValueIsRefused(String value, String advice) throws Exception {
    var ran = helm("template", "shop", Release.CHART, "--set", value);
    assertThat(ran.exit()).isNotZero();
    assertThat(ran.err()).contains(advice);
  }
}
