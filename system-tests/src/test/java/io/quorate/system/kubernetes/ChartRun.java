package io.quorate.system.kubernetes;

import static io.quorate.system.kubernetes.ControlPlane.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/// The program that [ChartIT] runs on a private network. It installs the chart, and takes it
/// through the life of a cluster.
public final class ChartRun extends ChartProgram {
  private final Path certs = directory.resolve("certs");
  private final List<String> written = new ArrayList<>();

  private ChartRun(Path programs) throws Exception {
    super("chart", programs);
  }

  /// @param arguments the directory of Kubernetes's programs and of helm
  public static void main(String[] arguments) throws Exception {
    new ChartRun(Path.of(arguments[0])).run();
    System.exit(0);
  }

  private void run() throws Exception {
    validateOptionalValues();
    runEtcdCommands();
    var first = installWithTls();
    grow(first);
    loseVolume(first);
    shrink(first);
    growOntoOldVolumes(first);
    refuseUpgradeWhileAPodIsDown(first);
    restartAll(first);
    shrinkToOneAndGrow(first);
    backUp(first);
    loseQuorum(first);
    first.uninstall();
    restoreWithoutTls();
  }

  /// Writes a key, and expects all keys so far at the given node.
  private void check(String step, Release release, int ordinal) throws Exception {
    release.quorate("put", "step/" + step, "done", "--group=orders");
    written.add("step/" + step);
    assertThat(release.runAt(ordinal, "get", "step/", "--prefix", "--group=orders").success())
        .contains(written);
    System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + step);
  }

  /// The values that the later steps do not use.
  private void validateOptionalValues() throws Exception {
    var values = Path.of("src/test/resources/chart/optional-values.yaml").toAbsolutePath();
    var rendered =
        api.run("helm", List.of("template", "all", Release.CHART, "-f", values.toString()));
    var file = Files.writeString(directory.resolve("optional.yaml"), rendered.success());
    assertThat(
            api.kubectl("create", "--dry-run=server", "--validate=strict", "-f", file.toString()))
        .contains("statefulset.apps/all-quorate", "configmap/all-quorate-dashboard");
  }

  /// As the pod of kubeadm does, and as `docker run IMAGE etcd` does.
  private void runEtcdCommands() throws Exception {
    for (var field : List.of("command", "args")) {
      api.apply(
          """
          apiVersion: v1
          kind: Pod
          metadata: {name: etcd-as-%1$s}
          spec:
            automountServiceAccountToken: false
            securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
            volumes: [{name: data, emptyDir: {}}]
            containers:
              - name: etcd
                image: quorate
                %1$s: [etcd, --name=one]
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                volumeMounts: [{name: data, mountPath: /data}]
          """
              .formatted(field));
      eventually(() -> {
        var endpoint = "--endpoints=%s:2379".formatted(kubelet.pod("etcd-as-" + field).address());
        assertThat(Cluster.run(Cluster.quorate("member", "list", endpoint)).out()).contains("one");
      });
      api.kubectl("delete", "pod", "etcd-as-" + field);
    }
  }

  private Release installWithTls() throws Exception {
    Cluster.run(
            Cluster.quorate(
                "certs",
                "--dir=" + certs,
                "--node=server=quorate.shop.svc.cluster.local,*.quorate-nodes.shop.svc.cluster.local",
                "--node=peer=*.quorate-nodes.shop.svc.cluster.local",
                "--client=root"))
        .success();
    for (var name : List.of("server", "peer", "root")) {
      api.kubectl(
          "create",
          "secret",
          "generic",
          "quorate-" + name,
          "--from-file=tls.crt=" + certs.resolve(name + ".crt"),
          "--from-file=tls.key=" + certs.resolve(name + ".key"),
          "--from-file=ca.crt=" + certs.resolve("ca.crt"));
    }
    var trust = "--cacert=" + certs.resolve("ca.crt");
    var login =
        List.of(trust, "--cert=" + certs.resolve("root.crt"), "--key=" + certs.resolve("root.key"));
    var release = new Release(api, "quorate", login);
    release.set(
        "tls.serverSecret=quorate-server,tls.peerSecret=quorate-peer,tls.clientSecret=quorate-root,"
            + "shrink.timeoutSeconds=45");
    release.awaitMembers(3);
    assertThat(new Release(api, "quorate", List.of(trust)).runAt(0, "get", "key").err())
        .contains("certificate");
    release.quorate("user", "add", "root:secret");
    release.quorate("auth", "enable");
    release.quorate("group", "create", "orders");
    eventually(() ->
        assertThat(api.kubectl("get", "pdb", "quorate", "-o=jsonpath={.status.disruptionsAllowed}"))
            .isEqualTo("1"));
    assertThat(release.tryToSet("tls.peerSecret=").err()).contains("keep tls.peerSecret");
    check("installed", release, 2);
    return release;
  }

  private void grow(Release release) throws Exception {
    var before = kubelet.pod(release.pod(2));
    release.set("replicas=5");
    release.awaitMembers(5);
    assertThat(kubelet.pod(release.pod(2))).as("not restarted").isSameAs(before);
    check("grown", release, 4);
  }

  private void loseVolume(Release release) throws Exception {
    var before = release.memberId(0);
    api.kubectl("delete", "pvc", "data-" + release.pod(0));
    api.kubectl("delete", "pod", release.pod(0));
    eventually(
        () -> assertThat(release.runAt(1, "member", "list").success()).doesNotContain(before));
    release.awaitMembers(5);
    check("wiped", release, 0);
  }

  private void shrink(Release release) throws Exception {
    release.set("replicas=3");
    release.awaitMembers(3);
    // Otherwise, an alert would report the removed members as unreachable.
    var metrics = URI.create("http://%s:2381/metrics".formatted(release.host(1))).toURL();
    eventually(() -> {
      try (var page = metrics.openConnection(Proxy.NO_PROXY).getInputStream()) {
        assertThat(new String(page.readAllBytes(), UTF_8).lines())
            .filteredOn(line -> line.startsWith("etcd_network_active_peers{"))
            .hasSize(2);
      }
    });
    check("shrunk", release, 2);
  }

  /// The volumes still have the data of the removed members.
  private void growOntoOldVolumes(Release release) throws Exception {
    release.set("replicas=4");
    release.awaitMembers(4);
    assertThat(kubelet.pod(release.pod(3)).log()).contains("This member was removed");
    check("grown-again", release, 3);
    api.run("helm", List.of("rollback", "--wait", release.name())).success();
    release.awaitMembers(3);
    check("rolled-back", release, 2);
  }

  /// Kubernetes would restart pod 2 without regard to pod 0.
  private void refuseUpgradeWhileAPodIsDown(Release release) throws Exception {
    var down = kubelet.pod(release.pod(0));
    var last = kubelet.pod(release.pod(2));
    down.setConnected(false);
    eventually(
        () -> assertThat(List.of(down.isReady(), last.isReady())).containsExactly(false, true));
    assertThat(release.tryToSet("flags.quota-backend-bytes=7000000000").err())
        .contains("pre-upgrade hooks failed", release.name() + "-check");
    assertThat(kubelet.pod(release.pod(2))).as("not restarted").isSameAs(last);
    down.setConnected(true);
    eventually(() -> assertThat(down.isReady()).isTrue());
    check("refused", release, 0);
  }

  /// Each pod gets a new address, and keeps its member.
  private void restartAll(Release release) throws Exception {
    var before = kubelet.pod(release.pod(0));
    var member = release.memberId(0);
    release.set("flags.quota-backend-bytes=8000000000");
    assertThat(kubelet.pod(release.pod(0))).isNotSameAs(before);
    release.awaitMembers(3);
    assertThat(release.memberId(0)).isEqualTo(member);
    check("restarted", release, 1);
  }

  /// One node keeps its quorum only if the others are removed while they run.
  private void shrinkToOneAndGrow(Release release) throws Exception {
    release.set("replicas=1");
    release.awaitMembers(1);
    check("alone", release, 0);
    release.set("replicas=3");
    release.awaitMembers(3);
    check("three-again", release, 1);
  }

  private void backUp(Release release) throws Exception {
    api.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: backups}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """);
    var backups = kubelet.volumes().ofClaim("backups");
    var oldest = Files.createDirectories(backups.resolve("20200101T000000Z"));
    var older = Files.createDirectories(backups.resolve("20210101T000000Z"));
    var foreign = Files.createDirectories(backups.resolve("lost+found"));
    release.set("backup.claim=backups,backup.keep=2,backup.schedule=* * * * *");
    eventually(() -> assertThat(oldest).doesNotExist());
    assertThat(List.of(older, foreign, backups.resolve("latest"))).allMatch(Files::isDirectory);
    release.set("backup.claim=");
  }

  /// Two empty nodes must not begin an empty cluster, and no upgrade may drop a pod then.
  private void loseQuorum(Release release) throws Exception {
    var wiped = List.of(kubelet.pod(release.pod(0)), kubelet.pod(release.pod(1)));
    api.kubectl("delete", "pvc", "data-" + release.pod(0), "data-" + release.pod(1));
    api.kubectl("delete", "pod", release.pod(0), release.pod(1));
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      var name = release.pod(ordinal);
      eventually(() -> {
        assertThat(kubelet.pod(name)).isNotIn(wiped);
        assertThat(kubelet.pod(name).log()).contains("waiting to join");
      });
    }
    assertThat(release.tryToSet("replicas=1").err()).contains("pre-upgrade hooks failed");
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      var pod = kubelet.pod(release.pod(ordinal));
      assertThat(pod.isReady()).isFalse();
      assertThat(pod.passes("livenessProbe")).isTrue();
    }
    // An upgrade that keeps all pods may be a repair.
    api.run("helm", List.of("upgrade", "--reuse-values", release.name(), Release.CHART)).success();
    assertThat(api.kubectl("get", "statefulset", release.name(), "-o=jsonpath={.spec.replicas}"))
        .isEqualTo("3");
  }

  private void restoreWithoutTls() throws Exception {
    api.kubectl("create", "secret", "generic", "root", "--from-literal=password=secret");
    var release = new Release(api, "quorate-new", List.of("--user=root:secret"));
    release.set(
        "replicas=1,restore.claim=backups,auth.rootPasswordSecret=root,shrink.timeoutSeconds=45");
    check("restored", release, 0);
    assertThat(Long.parseLong(release.json("put", "key", "value").text("revision")))
        .isGreaterThan(1_000_000_000);
    release.set("replicas=3,restore.claim=");
    release.awaitMembers(3);
    check("restored-and-grown", release, 2);
    // Here the job logs in with the password.
    release.set("replicas=1");
    release.awaitMembers(1);
  }
}
