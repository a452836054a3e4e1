package io.quorate.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.Version;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The templates of the Helm chart. The package `deployment` installs it on a real Kubernetes.
@Tag(Programs.TAG)
@Timeout(2_400)
class ChartIT {
  private static final String CHART = Built.ROOT.resolve("packaging/chart").toString();

  @TempDir Path home = Path.of("");

  /// Runs helm without a cluster.
  private Ran helm(String... arguments) throws Exception {
    var helm = Programs.fromCondaForge("kubernetes-helm=4.2.0").resolve("helm").toString();
    var command =
        new ArrayList<>(List.of("env", "-i", "HOME=" + home, helm, "--kubeconfig=/dev/null"));
    command.addAll(List.of(arguments));
    return Cluster.run(command);
  }

  private String render(String values, String template) throws Exception {
    return helm("template", "shop", CHART, "--set", values, "-s", "templates/" + template)
        .success();
  }

  @Test
  void onlyMoreThanNineNodesTurnOnPlacement() throws Exception {
    assertThat(helm("template", "shop", CHART, "--set=replicas=9").success())
        .doesNotContain("shop-quorate-place");
    assertThat(render("replicas=10", "place.yaml")).contains("hook\":\"post-install");
  }

  @Test
  void newReleaseIsSafeAndAlwaysRendersTheSame() throws Exception {
    var rendered = helm("template", "shop", CHART, "--set=archive.claim=a").success();
    assertThat(rendered)
        .contains(
            "\"--listen-peer-urls=https://0.0.0.0:2380\"",
            "--peer-trusted-ca-file",
            "--certify=shop-quorate-generated-tls=*.shop-quorate-nodes.")
        .isEqualTo(helm("template", "shop", CHART, "--set=archive.claim=a").success());
    assertThat(render("replicas=3", "statefulset.yaml")).contains("requiredDuringScheduling");
    assertThat(render("archive.claim=a", "network-policy.yaml"))
        .contains("2379", "2381", "2382")
        .doesNotContainPattern("- ports: .*\n(?! +from:)");
  }

  @Test
  void legacyDefaultsAreThoseOfEarlierCharts() throws Exception {
    assertThat(render("defaults=legacy", "statefulset.yaml"))
        .contains("preferredDuringScheduling")
        .doesNotContain("https", "peer-tls");
    assertThat(render("defaults=legacy,archive.claim=a", "network-policy.yaml"))
        .containsOnlyOnce("from:");
  }

  @Test
  void templateMakesTheCertificateIfNoJobMay() throws Exception {
    assertThat(render("rbac.create=false", "state.yaml")).contains("tls.key", "ca.crt");
    assertThat(render("tls.peerSecret=own", "state.yaml")).doesNotContain("kind: Secret");
  }

  @Test
  void restoreGetsOnlyAnExplicitBump() throws Exception {
    var restore = "replicas=1,restore.claim=c";
    assertThat(render(restore, "statefulset.yaml")).doesNotContain("bump-revision");
    for (var bump : List.of("0", "2000000000")) {
      assertThat(render(restore + ",restore.bumpRevision=" + bump, "statefulset.yaml"))
          .contains("\"--bump-revision=%s\"".formatted(bump))
          .matches(text -> text.contains("--mark-compacted") != bump.equals("0"));
    }
  }

  @Test
  void restoreAcceptsOnlyANamedRisk() throws Exception {
    var restore = "replicas=1,restore.claim=c";
    assertThat(render(restore, "statefulset.yaml")).doesNotContain("--accept");
    assertThat(render(restore + ",restore.accept=open-access", "statefulset.yaml"))
        .contains("--accept=open-access");
  }

  @Test
  void compilerIsPassedToTheNodes() throws Exception {
    assertThat(render("compiler=quick", "statefulset.yaml"))
        .contains("{name: QUORATE_COMPILER, value: quick}");
    assertThat(render("compiler=optimizing", "statefulset.yaml"))
        .doesNotContain("QUORATE_COMPILER");
    assertThat(render("compiler=null", "statefulset.yaml")).doesNotContain("QUORATE_COMPILER");
  }

  @Test
  void zooKeeperPortsAreOpened() throws Exception {
    var values =
        "tls.serverSecret=s,zookeeper[0].port=2181,zookeeper[0].group=solr,zookeeper[1].port=2281,zookeeper[1].group=hdfs,zookeeper[1].tls=true,zookeeper[1].user=a"
            + " b";
    assertThat(render(values, "statefulset.yaml"))
        .contains(
            "--listen-zookeeper-urls=tcp://0.0.0.0:2181/solr,tls://0.0.0.0:2281/hdfs?user=a%20b",
            "containerPort: 2281");
    assertThat(render(values, "services.yaml")).contains("{name: zookeeper-2181, port: 2181,");
    assertThat(render(values, "network-policy.yaml")).contains("{port: 2181}, {port: 2281}");
    var shared =
        "tls.serverSecret=s,tls.clientSecret=c,zookeeper[0].port=2281,zookeeper[0].tls=true";
    assertThat(render(shared, "statefulset.yaml"))
        .contains("\"--listen-zookeeper-urls=tls://0.0.0.0:2281\"");
    assertThat(helm("template", "shop", CHART, "--set=zookeeper=null").success())
        .doesNotContain("zookeeper");
  }

  /// After `--reuse-values`, a release of an earlier chart has no value `zookeeperSasl`.
  @Test
  void secretForSaslIsMountedAsAWhole() throws Exception {
    var port = "zookeeper[0].port=2181,zookeeper[0].group=solr,";
    assertThat(render(port + "zookeeperSasl.secret=logins", "statefulset.yaml"))
        .contains(
            "--zookeeper-jaas-file=/sasl/jaas.conf",
            "{\"mountPath\":\"/sasl\",\"name\":\"sasl\",\"readOnly\":true}",
            "secretName: \"logins\"")
        .doesNotContain("krb5", "subPath");
    assertThat(render(port + "zookeeperSasl=null", "statefulset.yaml")).doesNotContain("sasl");
  }

  /// After `--reuse-values`, a release of an earlier chart has no value `archive`.
  @Test
  void archiveHasOneWriterAndItsOwnJob() throws Exception {
    var values =
        "archive.claim=c,archive.retention=36h,monitoring.podMonitor=true,monitoring.alerts=true";
    assertThat(render(values, "archive.yaml"))
        .contains(
            "type: Recreate",
            "args: [\"/archives/shop-quorate\",\"36h\"]",
            "claimName: \"c\"",
            "/shop-quorate-archive}");
    assertThat(render(values, "monitoring.yaml"))
        .contains("/shop-quorate-archive\"}")
        .doesNotContain("job!=");
    assertThat(helm("template", "shop", CHART, "--set=archive=null").success())
        .doesNotContain("component: archive");
  }

  @Test
  void uploadReachesTheArchiveAndItsNightlyJob() throws Exception {
    var values =
        "archive.claim=c,archive.upload.location=rclone:s3:b,archive.upload.secret=keys,archive.upload.retention=30d,archive.verify.newest=3";
    assertThat(render(values, "archive.yaml"))
        .contains(
            "\"7d\",\"--upload\",\"rclone:s3:b\",\"--upload-retention\",\"30d\"]",
            "args: [\"rclone:s3:b\",\"/archives/shop-quorate\",\"--newest\",\"3\",",
            "podAffinity")
        .containsPattern("(?s)(secretRef\":\\{\"name\":\"keys.*){2}");
    assertThat(render("archive.claim=c,archive.verify.enabled=false", "archive.yaml"))
        .doesNotContain("CronJob", "envFrom");
  }

  @Test
  void groupPortIsServedAdvertisedAndReachable() throws Exception {
    var values = "groupPorts[0].port=2479,groupPorts[0].group=events";

    assertThat(render(values, "statefulset.yaml"))
        .contains(
            ":2379,http://0.0.0.0:2479/events", ":2379,http://$(POD_NAME).", "containerPort: 2479");
    assertThat(render(values, "services.yaml")).contains("{name: group-2479, port: 2479");
    assertThat(
            helm(
                    "template",
                    "shop",
                    CHART,
                    "--set=" + values + ",zookeeper[0].port=2479,zookeeper[0].group=solr")
                .err())
        .contains("give each group a port of its own");
  }

  /// The eleven pod templates are those of the nodes, of the backups, and of the chart's other
  /// jobs.
  @Test
  void sharedValuesReachEveryPod() throws Exception {
    var values = "--values=src/test/resources/chart/optional-values.yaml";
    var rendered = helm("template", "shop", CHART, values, "--set=replicas=10").success();
    var objects = List.of(rendered.split("\n---\n", -1));
    var pods = objects.stream().filter(object -> object.contains("containers:")).toList();
    assertThat(pods)
        .hasSize(11)
        .allSatisfy(pod ->
            assertThat(pod)
                .contains(
                    "\"tier\":\"data\"",
                    "prometheus.io/port",
                    "\"runAsUser\":1234",
                    "schedulerName: \"other\"",
                    "imagePullSecrets"));
    assertThat(pods).filteredOn(pod -> pod.contains("sidecar.istio.io")).hasSize(10);
    assertThat(pods).filteredOn(pod -> pod.contains("tolerations:")).hasSize(1);
    assertThat(objects)
        .filteredOn(object -> !object.contains("shop-extra"))
        .allMatch(object -> object.contains("\"owner\":\"shop\"") && object.contains("\"team\""));
  }

  @ParameterizedTest
  @CsvSource({
    "rbac.create=false, Role",
    "verify.enabled=false, -verify",
    "podDisruptionBudget.enabled=false, PodDisruptionBudget"
  })
  void valueLeavesOutAnObject(String value, String text) throws Exception {
    assertThat(helm("template", "shop", CHART).success()).contains(text);
    assertThat(helm("template", "shop", CHART, "--set", value).success()).doesNotContain(text);
  }

  @Test
  void scalingChangesNoPod() throws Exception {
    assertThat(render("replicas=64", "statefulset.yaml"))
        .isEqualTo(render("replicas=3", "statefulset.yaml").replace("replicas: 3", "replicas: 64"));
  }

  /// After `--reuse-values`, a release of an earlier chart has no value `zones`.
  @ParameterizedTest
  @CsvSource({
    "zones=null, ScheduleAnyway",
    "zones.spread=required, DoNotSchedule",
    "zones.spread=none, ''",
    "topologySpreadConstraints[0].topologyKey=rack, ''",
  })
  void podsSpreadOverZones(String value, String rule) throws Exception {
    assertThat(render(value, "statefulset.yaml").lines().map(String::strip))
        .filteredOn(line -> line.startsWith("whenUnsatisfiable"))
        .isEqualTo(rule.isEmpty() ? List.of() : List.of("whenUnsatisfiable: " + rule));
  }

  @Test
  void chartPassesTheLinterAndNamesThisVersion() throws Exception {
    helm("lint", "--strict", CHART).success();
    assertThat(helm("template", "shop", CHART).success())
        .contains("image: \"quorate:%s\"".formatted(Version.QUORATE));
  }

  @Test
  void alertsOfAReleaseSelectOnlyItsJob() throws Exception {
    var values = "monitoring.podMonitor=true,monitoring.alerts=true";
    assertThat(helm("template", "a", CHART, "--namespace=b", "--set", values).success())
        .contains("replacement: b/a-quorate", "up{job=\"b/a-quorate\"}")
        .doesNotContain("job=~");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=0                 | use 1, or 3 to 64
          replicas=2                 | use 1, or 3 to 64
          replicas=65                | use 1, or 3 to 64
          zones.spread=always        | /zones/spread
          zones.spread=required,topologySpreadConstraints[0].maxSkew=1 | set only one of them
          replicaCount=5             | replicaCount
          archive.claim=a,archive.upload.location=rclone:s3:b | set archive.upload.secret
          archive.claim=a,archive.upload.location=s3://b | must look like rclone:
          archive.retention=week     | /archive/retention
          archive.claim=a,archive.directory=../b | use no slash
          jobs.tolerance=1           | tolerance
          terminationGracePeriodSeconds=5 | /terminationGracePeriodSeconds
          backup.keep=0              | /backup/keep
          zookeeper[0].port=2379,zookeeper[0].group=a | /zookeeper/0/port
          zookeeper[0].port=2181,zookeeper[0].group=a,zookeeper[0].tls=true | needs tls.serverSecret
          zookeeper[0].port=2181     | without a group
          zookeeperSasl.secret=s     | set zookeeper too
          zookeeperSasl.kerberos=true | set zookeeperSasl.secret too
          zookeeperSasl.keytab=k     | keytab
          zookeeper[0].port=2181,zookeeper[0].group=a,zookeeperSasl.secret=s,flags.zookeeper-jaas-file=f | remove it from flags
          backup.keep=null           | missing property 'keep'
          shrink=null                | missing property 'shrink'
          image.repository=r/q:1.2.3 | move its version to image.tag
          image.tag=0.8.0            | needs an image of 0.9.0 or later
          tls.peerSecret=p,tls.peers=none | clear one of them
          tls.peersecret=p           | peersecret
          networkPolicy.clients[0].namespaceSelector.matchlabels.a=b | matchlabels
          image.tag=sha256:abc       | or with a digest as
          storage.size=10GB          | /storage/size
          flags.initial-cluster=a    | remove it from flags
          flags.--protocol=zab       | leave out the dashes
          tls.clientSecret=root      | set tls.serverSecret too
          restore.claim=backups      | needs replicas=1
          monitoring.alerts=true     | set monitoring.podMonitor=true too
          """)
  void wrongValueIsRefused(String value, String advice) throws Exception {
    var ran = helm("template", "shop", CHART, "--set", value);
    assertThat(ran.exit()).isNotZero();
    assertThat(ran.err()).contains(advice);
  }
}
