package io.quorate.system.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.Suite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a new release gets without any value, on a real Kubernetes.
@Tag(Suite.DEPLOYMENT)
class ChartDefaultsIT {
  private static final String CERTIFICATE =
      "kubectl get secret quorate-generated-tls -o 'jsonpath={.data.tls\\.crt}'";

  private static void loseVolumes(Namespace shop, String ordinals) throws Exception {
    shop.run("kubectl delete pvc data-quorate-%s --wait=false".formatted(ordinals));
    shop.deletePods("quorate-" + ordinals, "--grace-period=1");
  }

  private static void expectNoNewCluster(Namespace shop) throws Exception {
    shop.await("kubectl logs quorate-0 | grep -E 'waiting to join|requires data or a cluster'");
    shop.refused("helm test quorate --timeout 20s");
    assertThat(shop.run("kubectl logs quorate-0")).doesNotContain("ready to serve");
  }

  @Test
  void releaseVerifiesItsPeersAndNeverBeginsASecondCluster() throws Exception {
    try (var shop = Namespace.create("defaults")) {
      shop.run("kubectl create secret generic root --from-literal=password=PASSWORD");
      shop.install("auth.rootPasswordSecret=root");
      assertThat(shop.run("kubectl logs quorate-0")).containsPattern("TLS for peers .* they need");
      shop.enableAuthentication();
      shop.quorate("quorate-0", "put key value");
      var certificate = shop.run(CERTIFICATE);

      loseVolumes(shop, "1");
      shop.await("kubectl exec quorate-1 -- quorate get key | grep value");
      shop.run("helm test quorate");

      loseVolumes(shop, "{0..2}");
      expectNoNewCluster(shop);
      assertThat(shop.run(CERTIFICATE)).isNotEmpty().isEqualTo(certificate);

      shop.follow("--for delete");
      shop.run("kubectl delete pvc data-quorate-{0..2}");
      shop.install("replicas=1");
    }
  }

  @Test
  void releaseWithTooFewHostsSaysWhyAndIsRepaired() throws Exception {
    assumeTrue(Namespace.isOnRig(), "it needs a cluster with one host");
    try (var shop = Namespace.create("one-host")) {
      shop.run(
          "command helm --namespace %s install quorate packaging/chart --no-hooks"
              .formatted(shop.name));
      shop.await("kubectl logs --selector app.kubernetes.io/component=repair | grep antiAffinity=");
      shop.run("helm upgrade quorate packaging/chart --set antiAffinity=preferred --timeout 240s");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void upgradeAndRollbackKeepTheCertificateAndTheRecord(boolean usesApi) throws Exception {
    try (var shop = Namespace.create("record-" + usesApi)) {
      shop.install("replicas=1,rbac.create=" + usesApi);
      var certificate = shop.run(CERTIFICATE);
      shop.upgrade("backup.keep=3");
      if (usesApi) {
        shop.follow("helm rollback");
      }
      assertThat(shop.run(CERTIFICATE)).isNotEmpty().isEqualTo(certificate);
      loseVolumes(shop, "0");
      expectNoNewCluster(shop);
    }
  }
}
