package io.quorate.system.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.Version;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades and restarts of the chart on a real Kubernetes, while a client writes and watches.
@Tag(Suite.DEPLOYMENT)
class ChartUpgradeIT {
  @Test
  void securedReleaseOfTheLastVersionIsUpgradedAndSurvivesARollback() throws Exception {
    try (var shop = Namespace.create("upgrade")) {
      installLastRelease(shop);
      var load = new Load(shop, true);

      load.expectNoFailure("upgrade", () -> shop.follow("--reuse-values --wait\n"));
      assertThat(versions(shop)).containsOnly(Version.QUORATE).hasSize(3);
      shop.run("helm test quorate");

      // The last release supports the feature level of this version, so it starts again.
      load.failuresDuring("rollback", () -> shop.follow("helm rollback"));
      assertThat(versions(shop)).containsOnly(Releases.last()).hasSize(3);

      load.expectNoFailure("return", () -> shop.run("helm rollback quorate"));
      assertThat(versions(shop)).containsOnly(Version.QUORATE).hasSize(3);
      shop.run("kubectl exec deploy/quorate-archive -- quorate backup verify /archives/quorate");
      assertThat(shop.run("kubectl logs deploy/quorate-archive")).doesNotContain("gap");
    }
  }

  private static void installLastRelease(Namespace shop) throws Exception {
    shop.createClaim("backups");
    shop.createClaim("archives");
    var chart = Releases.build(Releases.last()).resolve("packaging/chart");
    shop.run(
        shop.manual("--set tls.serverSecret")
            .replace(
                "packaging/chart", chart + " --set backup.claim=backups,archive.claim=archives"));
    shop.run(
        """
        root() { kubectl exec deploy/quorate-archive -- quorate "$@" --timeout 30; }
        root user add root:PASSWORD
        root user add app:secret
        root role add app
        root role grant-permission app readwrite load/ --prefix
        root user grant-role app app
        root auth enable
        """);
    shop.await("kubectl logs deploy/quorate-archive | grep 'is complete'");
  }

  private static String[] versions(Namespace shop) throws Exception {
    var rows = shop.quorate("quorate-0", "status").lines().filter(row -> row.startsWith("https"));
    return rows.map(row -> row.replaceFirst(".* (\\d+\\.\\d+\\.\\d+) .*", "$1"))
        .toArray(String[]::new);
  }

  @Test
  void restartsFailNoCall() throws Exception {
    try (var shop = Namespace.create("restarts")) {
      assertThat(shop.follow("--create-namespace")).contains("quorate-0", "quorate-1", "quorate-2");
      shop.quorate("quorate-0", "group create orders --protocol zab");
      var load = new Load(shop, false);
      var nodes = "--selector app.kubernetes.io/component=node";

      var before = shop.nodePods();
      load.expectNoFailure(
          "without-wait",
          () ->
              shop.run("helm upgrade quorate packaging/chart --reuse-values --set podLabels.a=b"));
      assertThat(shop.nodePods()).as("Helm has waited").doesNotContainAnyElementsOf(before);

      before = shop.nodePods();
      load.expectNoFailure(
          "all-deleted", () -> shop.run("kubectl delete pods " + nodes + "; helm test quorate"));
      assertThat(shop.nodePods()).doesNotContainAnyElementsOf(before);

      load.failuresDuring(
          "all-killed",
          () -> shop.run("kubectl delete pods --grace-period=1 " + nodes + "; helm test quorate"));
    }
  }
}
