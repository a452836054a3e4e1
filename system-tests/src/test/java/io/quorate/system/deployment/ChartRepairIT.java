package io.quorate.system.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Suite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Helm repairs a broken release on a real Kubernetes, and never reports one as healthy.
@Tag(Suite.DEPLOYMENT)
class ChartRepairIT {
  private static final String UPGRADE = "helm upgrade quorate packaging/chart --reuse-values ";
  private static final String INSTALL = "helm install quorate packaging/chart ";

  private static String isWaiting(String pod, String reason) {
    return "kubectl get pod %s -o 'jsonpath={..waiting.reason}' | grep -E '%s'"
        .formatted(pod, reason);
  }

  /// Each upgrade mends one mistake, and meets the next one.
  @Test
  void releaseThatNeverRanIsRepaired() throws Exception {
    try (var shop = Namespace.create("never-ran")) {
      var mistakes = "image.tag=missing,image.pullPolicy=Never,tls.peerSecret=missing,flags.typo=1";
      shop.run(INSTALL + "--no-hooks --set " + mistakes);
      shop.await(isWaiting("quorate-0", "ContainerCreating"));

      shop.run(UPGRADE + "--no-hooks --set tls.peerSecret=,tls.peers=none");
      shop.await(isWaiting("quorate-2", "ErrImageNeverPull"));

      assertThat(shop.refused(UPGRADE + "--set image.tag=,image.pullPolicy=IfNotPresent"))
          .contains("keeps crashing", "flag provided but not defined: -typo");

      // Helm reuses the values of the last upgrade that has succeeded.
      shop.run(
          shop.manual("flags.typo=null").strip() + ",image.tag=,image.pullPolicy=IfNotPresent");
      shop.quorate("quorate-0", "put key value");
    }
  }

  @Test
  void brokenPodsOfARunningClusterAreRepairedWithoutAFailedCall() throws Exception {
    try (var shop = Namespace.create("broken-pods")) {
      shop.run("kubectl create secret generic settings --from-literal=QUORATE_LOG_LEVEL=info");
      shop.install("envFrom[0].secretRef.name=settings");
      var load = new Load(shop, false);

      load.expectNoFailure(
          "wrong-flag",
          () -> {
            assertThat(shop.refused(UPGRADE + "--set flags.typo=1")).contains("quorate-2");
            shop.run("helm rollback quorate");
          });

      // The rollout begins at quorate-2, but the cluster cannot lose it before quorate-0 runs.
      load.expectNoFailure(
          "deleted-secret",
          () -> {
            shop.run("kubectl delete secret settings");
            shop.deletePods("quorate-0");
            shop.await(isWaiting("quorate-0", "CreateContainerConfigError"));
            shop.run(UPGRADE + "--set-json 'envFrom=[]'");
          });
    }
  }

  @Test
  void upgradeIsRefusedWhileAPodIsDownForAnotherReason() throws Exception {
    try (var shop = Namespace.create("pod-down")) {
      shop.install("replicas=3");
      shop.run("kubectl exec quorate-0 -- sh -c 'echo damaged >/data/node/identity'");
      shop.deletePods("quorate-0");
      shop.await("kubectl get pod quorate-0 -o 'jsonpath={..started}' | grep true");
      var before = shop.nodePods();
      assertThat(shop.refused(UPGRADE + "--set podLabels.a=b")).contains("quorate-0 is not ready");
      assertThat(shop.nodePods()).isEqualTo(before);
    }
  }

  @Test
  void failedRestoreNeverBecomesAnEmptyCluster() throws Exception {
    try (var shop = Namespace.create("failed-restore")) {
      shop.createClaim("backups");
      var restore = INSTALL + "--set replicas=1,restore.claim=backups,restore.backup=typo";
      assertThat(shop.refused(restore)).contains("/backups/typo");
      assertThat(shop.refused(UPGRADE + "--set replicas=3,restore.claim="))
          .contains("the restore has not succeeded");

      shop.run("helm uninstall quorate --wait");
      assertThat(shop.refused(restore)).contains("data-quorate-0 of an earlier release");
      assertThat(shop.refused(INSTALL + "--set replicas=3"))
          .contains("does not begin an empty cluster");
    }
  }

  @Test
  void oldVolumesAndBackupsAreVerified() throws Exception {
    try (var shop = Namespace.create("old-volumes")) {
      shop.createClaim("archives");
      shop.install("replicas=5,archive.claim=archives");
      shop.quorate("quorate-0", "put key value");
      shop.follow("--for delete");

      // Three of five nodes have a quorum, but tolerate no failure.
      shop.refused(INSTALL + "--timeout 60s");
      shop.await(
          "{ kubectl logs quorate-2; kubectl logs job/quorate-verify; } | grep 'cannot count on"
              + " quorate-3, quorate-4'");
      shop.upgrade("replicas=3");
      assertThat(shop.quorate("quorate-0", "get key")).contains("value");

      shop.follow("--for delete");
      shop.run("kubectl delete pvc data-quorate-{0..4}");
      shop.run(INSTALL + "--set replicas=1,archive.claim=archives");
      assertThat(shop.run("kubectl logs deploy/quorate-archive")).contains("of another cluster");
      shop.refused(UPGRADE + "--set backup.claim=missing --timeout 30s");
    }
  }
}
