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

      // The last release lacks the feature level of this version, so its first pod does not serve.
      load.failuresDuring(
          "rollback",
          () -> {
            shop.refused(shop.manual("helm rollback").strip() + " --timeout 90s");
            shop.await("kubectl logs quorate-2 | grep 'feature level'");
          });

      load.expectNoFailure("return", () -> shop.run("helm rollback quorate"));
      assertThat(versions(shop)).containsOnly(Version.QUORATE).hasSize(3);
      shop.run("kubectl exec deploy/quorate-archive -- quorate backup verify /archives/quorate");
      assertThat(shop.run("kubectl logs deploy/quorate-archive")).doesNotContain("gap");
    }
  }

  @Test
  void plainReleaseOfTheLastVersionKeepsItsDefaultsAndMovesToTls() throws Exception {
    try (var shop = Namespace.create("legacy")) {
      var chart = Releases.build(Releases.last()).resolve("packaging/chart");
      shop.run("helm install quorate %s --set defaults=legacy --wait".formatted(chart));
      var load = new Load(shop, false);

      // Argo CD runs this job before it applies the other objects.
      shop.run(
          """
          helm template quorate packaging/chart --set image.repository=%s -s templates/check.yaml |
            awk '/^---/ { n++ } n == 1' | kubectl create -f -
          """
              .formatted(Namespace.IMAGE));
      shop.await("kubectl logs job/quorate-check | grep 'defaults=legacy'");

      var policy = "kubectl get networkpolicy quorate -o 'jsonpath={.spec}'";
      var before = shop.run(policy);
      var upgrade =
          "helm upgrade quorate packaging/chart --set image.repository=%s,resources.requests.cpu=100m"
              .formatted(Namespace.IMAGE);
      load.expectNoFailure("upgrade", () -> shop.run(upgrade));
      assertThat(shop.run(policy)).isEqualTo(before);
      assertThat(shop.refused(upgrade + ",tls.peers=required")).contains("Turn on TLS later");

      load.expectNoFailure("tls", () -> shop.follow("tls.peers=optional"));
      assertThat(shop.quorate("quorate-0", "member list"))
          .doesNotContainPattern("http://\\S*:2380");
      var pods = shop.nodePods();
      shop.run(upgrade);
      assertThat(shop.nodePods()).as("TLS stays on without its value").isEqualTo(pods);
    }
  }

  private static void installLastRelease(Namespace shop) throws Exception {
    shop.createClaim("backups");
    shop.createClaim("archives");
    var chart = Releases.build(Releases.last()).resolve("packaging/chart");
    var values = " --set backup.claim=backups,archive.claim=archives,tls.peerSecret=quorate-server";
    shop.run(shop.manual("--set tls.serverSecret").replace("packaging/chart", chart + values));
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

      var before = shop.nodePods();
      load.expectNoFailure(
          "without-wait",
          () ->
              shop.run("helm upgrade quorate packaging/chart --reuse-values --set podLabels.a=b"));
      assertThat(shop.nodePods()).as("Helm has waited").doesNotContainAnyElementsOf(before);

      before = shop.nodePods();
      load.expectNoFailure("all-deleted", () -> deleteNodesAndTest(shop));
      assertThat(shop.nodePods()).doesNotContainAnyElementsOf(before);

      load.failuresDuring("all-killed", () -> deleteNodesAndTest(shop, "--grace-period=1"));
    }
  }

  private static void deleteNodesAndTest(Namespace shop, String... options) throws Exception {
    shop.deletePods(Namespace.NODES, options);
    shop.run("helm test quorate");
  }
}
