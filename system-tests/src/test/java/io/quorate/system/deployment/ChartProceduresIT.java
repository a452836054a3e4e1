package io.quorate.system.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.server.config.Version;
import io.quorate.system.Built;
import io.quorate.system.S3Server;
import io.quorate.system.Suite;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The procedures of `docs/operations/kubernetes.md`, on a real Kubernetes and with the default
/// limits.
@Tag(Suite.DEPLOYMENT)
class ChartProceduresIT {
  private static final String NODE = "quorate-0";
  private static final String UPGRADE = "helm upgrade quorate packaging/chart --reuse-values ";

  private static void expectMembers(Namespace shop, String pod, int count) throws Exception {
    assertThat(
            shop.quorate(pod, "status").lines().filter(row -> row.contains(".cluster.local:2379 ")))
        .hasSize(count);
    assertThat(shop.quorate(pod, "get key --group orders")).contains("value");
  }

  @Test
  void clusterIsSecuredRenewedAndEnlarged() throws Exception {
    try (var shop = Namespace.create("secured")) {
      shop.install("replicas=3");
      shop.quorate(NODE, "group create orders");
      shop.quorate(NODE, "put key value --group orders");
      assertThat(shop.refused(UPGRADE + "--set tls.peerSecret=peer")).contains("trust only the CA");

      var log =
          shop.run(
              "kubectl logs --follow %s & sleep 2\n".formatted(Namespace.NODES)
                  + shop.manual("--for delete")
                  + "\nwait");
      assertThat(log).contains("no longer in DNS").doesNotContain("--stop-wait is over");
      shop.follow("--set tls.serverSecret");
      assertThat(shop.quorate(NODE, "member list")).doesNotContain("http://");
      assertThat(shop.enableAuthentication()).contains("quorate-1", "quorate-2");

      var pods = shop.nodePods();
      shop.follow("kubectl replace");
      shop.await("kubectl logs quorate-1 | grep 'reloaded the TLS files for clients'");

      assertThat(shop.refused(UPGRADE + "--set storage.size=20Gi")).contains("Enlarge the volumes");
      assertThat(shop.refused(UPGRADE + "--set fullnameOverride=other")).contains("empty cluster");
      shop.follow("--cascade=orphan");
      assertThat(shop.run("kubectl get pvc -o 'jsonpath={..spec.resources.requests.storage}'"))
          .isEqualTo("20Gi 20Gi 20Gi");
      shop.upgrade("storage.size=20480Mi");
      assertThat(shop.nodePods()).as("no pod has restarted").isEqualTo(pods);
      expectMembers(shop, NODE, 3);
    }
  }

  @Test
  void clusterGrowsShrinksAndReplacesAVolume() throws Exception {
    try (var shop = Namespace.create("sizes")) {
      shop.install("shrink.timeoutSeconds=45");
      shop.quorate(NODE, "group create orders");
      shop.quorate(NODE, "put key value --group orders");
      var founders = shop.nodePods();
      new Load(shop, false)
          .expectNoFailure(
              "sizes",
              () -> {
                shop.follow("--set replicas=5");
                expectMembers(shop, "quorate-4", 5);
                shop.upgrade("replicas=3");
                assertThat(shop.nodePods()).isEqualTo(founders);
                shop.follow("kubectl delete pvc data-quorate-1");
                shop.run("helm test quorate");
              });
      assertThat(shop.run("kubectl logs quorate-1")).doesNotContain("quorate member replace");
      expectMembers(shop, "quorate-1", 3);

      // The volume of quorate-3 still has the data of a removed member.
      shop.upgrade("replicas=4");
      assertThat(shop.run("kubectl logs quorate-3")).contains("This member was removed");
      expectMembers(shop, "quorate-3", 4);
      shop.follow("helm rollback");
      expectMembers(shop, NODE, 3);
      shop.upgrade("replicas=1");
      expectMembers(shop, NODE, 1);
    }
  }

  @Test
  void backupsAreSavedExtractedAndRestored() throws Exception {
    try (var shop = Namespace.create("backups")) {
      shop.createClaim("backups");
      shop.createClaim("archives");
      shop.run("kubectl create secret generic root --from-literal=password=PASSWORD");
      shop.install("replicas=1,auth.rootPasswordSecret=root");
      shop.enableAuthentication();
      shop.quorate(NODE, "group create orders --replicas 1");
      shop.quorate(NODE, "put key value --group orders");
      shop.follow("--set backup.claim");
      shop.await("kubectl logs job/first-backup | grep '^saved'");
      shop.follow("--set archive.claim");
      extractLargeData(shop);

      shop.run("helm uninstall quorate --wait");
      var restore =
          shop.manual("restore.backup=latest")
              .replace("--wait", "--wait --set auth.rootPasswordSecret=root");
      shop.run(restore);
      expectMembers(shop, "quorate-new-2", 3);
      assertThat(shop.quorate("quorate-new-0", "put later yes -o json")).containsPattern("\\d{10}");

      shop.run("helm uninstall quorate-new --wait");
      shop.run(
          restore
              .lines()
              .limit(2)
              .reduce((first, second) -> first + "\n" + second)
              .orElseThrow()
              .replace("quorate-new", "quorate-moment")
              .replace("backups,restore.backup=latest", "archives,restore.backup=moment"));
      assertThat(shop.quorate("quorate-moment-0", "get large/ --prefix --count-only"))
          .contains("270");
    }
  }

  /// The S3 server with the bucket runs on the node of the test's Kubernetes cluster.
  @Test
  void lostSiteIsRestoredFromTheBucket() throws Exception {
    assumeTrue(Namespace.isOnRig(), "it needs the rig");
    var address = "10.200.0.1:9000";
    try (var shop = Namespace.create("upload")) {
      var directory = "/var/rig/" + shop.name;
      var start =
          "mkdir -p %1$s/backups; %2$s >%1$s.log 2>&1 & echo $!"
              .formatted(directory, S3Server.command(address, directory));
      var pid = Rig.run("run", "sh", "-c", start).success();
      try {
        shop.createClaim("archives");
        shop.install("replicas=1,archive.claim=archives");
        shop.quorate(NODE, "put key value");
        shop.run(S3Server.uploadEnv(address));
        shop.follow("archive.upload.location");
        shop.await("kubectl logs job/first-replay | grep 'intact'");
        shop.run("kubectl exec deploy/quorate-archive -- ls /archives/quorate | grep verified");

        shop.run("kubectl delete job first-replay; helm uninstall quorate --wait");
        shop.run("kubectl delete pvc archives data-quorate-0");
        shop.createClaim("rescued");
        shop.follow("name: rescue}");
        shop.install("replicas=1,restore.claim=rescued,restore.backup=moment");
        assertThat(shop.quorate(NODE, "get key")).contains("value");
      } finally {
        Rig.run("run", "kill", pid);
      }
    }
  }

  /// The data are half as large as the memory of the pod. A first extraction is killed.
  private static void extractLargeData(Namespace shop) throws Exception {
    shop.run(
        """
        kubectl exec quorate-0 -- sh -ec 'head -c 700000 /dev/urandom | base64 -w 0 >/tmp/value
          seq 270 | xargs -P 3 -I N sh -c "quorate put large/N --timeout 60 </tmp/value" >/dev/null'
        """);
    var archive = "kubectl exec deploy/quorate-archive -- ";
    shop.await(archive + "quorate backup changes /archives/quorate large/270 | grep large/270");
    shop.run(
        archive
            + """
            sh -c 'quorate backup extract /archives/quorate /archives/moment &
              until ls /archives/quorate-replay-*/content/store; do sleep 0.1; done 2>/dev/null; kill -9 $!'
            """);
    shop.run(shop.manual("--at 10m").replace("--at 10m", ""));
    assertThat(shop.run(archive + "ls /archives")).doesNotContain("quorate-replay");
    assertThat(shop.run("kubectl get pods -o 'jsonpath={..restartCount}'")).matches("[0 ]+");
  }

  @Test
  void commandDoesNotGetASmallNodeKilled() throws Exception {
    try (var shop = Namespace.create("small-node")) {
      shop.install("replicas=1,resources.limits.memory=200Mi");
      assertThat(shop.refused("kubectl exec quorate-0 -- quorate backup verify /tmp"))
          .contains("MiB are free: run it in another container");
      shop.attempt("kubectl exec quorate-0 -- quorate status"); // may be refused too
      assertThat(shop.run("kubectl get pod quorate-0 -o 'jsonpath={..restartCount}'"))
          .isEqualTo("0");
    }
  }

  @Test
  void kubernetesAcceptsAllOptionalValues() throws Exception {
    try (var shop = Namespace.create("optional-values")) {
      var values = Built.ROOT.resolve("system-tests/src/test/resources/chart/optional-values.yaml");
      assertThat(
              shop.run(
                  """
                  helm template all packaging/chart -f '%s' --no-hooks |
                    kubectl create --dry-run=server --validate=strict -f -
                  """
                      .formatted(values)))
          .contains("statefulset.apps/all-quorate", "configmap/all-quorate-dashboard");
    }
  }

  /// The image is started with the command `etcd`, as in kubeadm's pod, and with the argument
  /// `etcd`, as in `docker run IMAGE etcd`. The pods name no user.
  @Test
  void imageRunsTheCommandEtcd() throws Exception {
    try (var shop = Namespace.create("etcd-command")) {
      for (var field : List.of("command", "args")) {
        shop.run(
            """
            kubectl create -f - <<END
            apiVersion: v1
            kind: Pod
            metadata: {name: etcd-as-%1$s}
            spec:
              securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
              volumes: [{name: data, emptyDir: {}}]
              containers:
                - name: etcd
                  image: %2$s:%3$s
                  %1$s: [etcd, --name=one]
                  securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                  volumeMounts: [{name: data, mountPath: /data}]
            END
            """
                .formatted(field, Namespace.IMAGE, Version.QUORATE));
        shop.await("kubectl exec etcd-as-%s -- quorate member list | grep one".formatted(field));
      }
    }
  }
}
