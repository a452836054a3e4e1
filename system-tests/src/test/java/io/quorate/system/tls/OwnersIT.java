package io.quorate.system.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.disk.Directories;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Programs;
import io.quorate.system.etcd.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Two kube-apiservers and Patroni share one cluster, each as the owner of a group. One server
/// comes from etcd, is restored again while the others work, and goes back to etcd.
@Tag(Programs.TAG)
class OwnersIT {
  private static final String FACTS =
      "--output=jsonpath={.metadata.uid} {.metadata.resourceVersion} {.data}";

  private final Path directory = Path.of("target", "it", "owners-programs").toAbsolutePath();
  private Pki pki;
  private Cluster cluster;

  @Test
  @Timeout(1_800)
  void controlPlanesAndADatabaseShareOneCluster() throws Exception {
    Directories.recreate(directory);
    try (var nodes = Cluster.of(3, "owners");
        var moving = apiServer("moving");
        var staying = apiServer("staying")) {
      start(nodes);
      quorate("root", "group", "create", "staying", "--owner=staying");
      quorate("root", "group", "create", "postgres", "--owner=patroni");
      startAs("staying", staying);
      staying.kubectl("create", "configmap", "paint", "--from-literal=color=red");
      var database = new Database("first", directory, cluster.endpoints(), pki.files());
      try {
        database.await("select pg_is_in_recovery()", "f");
        database.sql("create table orders (id int)");
        var isOver = new AtomicBoolean();
        var others = new FutureTask<>(() -> work(staying, database, isOver));
        Thread.ofPlatform().start(others);
        try {
          goBackToEtcd(moving, restoreAgain(moving, comeFromEtcd(moving)));
        } finally {
          isOver.set(true);
        }

        int rounds = others.get(); // waits for the last round, which may still insert a row
        assertThat(database.sql("select count(*) from orders")).isEqualTo(String.valueOf(rounds));
        assertThat(Files.readString(directory.resolve("first.log"))).doesNotContain("Demoting");
        assertThat(staying.kubectl("get", "configmap", "paint", FACTS)).contains("red");
        assertThat(quorate("root", "get", "/service/shop/leader", "--group=postgres"))
            .contains("first");
        quorate("root", "put", "/only", "this");
        assertThat(quorate("root", "get", "/", "--prefix", "--count-only").strip())
            .as("keys in the group default")
            .isEqualTo("1");
      } finally {
        database.kill();
      }
    }
  }

  /// Writes to Kubernetes and PostgreSQL until the test is over. No call may fail.
  ///
  /// @return the number of rounds
  private static int work(ApiServer server, Database database, AtomicBoolean isOver)
      throws Exception {
    int rounds = 0;
    while (!isOver.get()) {
      server.kubectl("create", "configmap", "round" + ++rounds);
      database.sql("insert into orders values (1)");
      Thread.sleep(1_000);
    }
    return rounds;
  }

  /// @return the description of a ConfigMap that was created at etcd, for later comparisons
  private String comeFromEtcd(ApiServer server) throws Exception {
    var file = directory.resolve("from-etcd.db").toString();
    String facts;
    try (var etcd = new Etcd("owners-etcd")) {
      server.start("http://" + etcd.endpoint());
      server.kubectl("create", "configmap", "paint", "--from-literal=color=blue");
      facts = server.kubectl("get", "configmap", "paint", FACTS);
      server.close();
      Cluster.run(EtcdTools.etcdctl(etcd.endpoint(), "snapshot", "save", file)).success();
    }
    quorate("root", "group", "restore", "moving", file, "--owner=moving", "--bump-revision=0");
    startAs("moving", server);
    assertThat(server.kubectl("get", "configmap", "paint", FACTS)).isEqualTo(facts);
    return facts;
  }

  /// Restores the group again while the API server keeps running. The raised revision makes the
  /// server read all objects again.
  private String restoreAgain(ApiServer server, String facts) throws Exception {
    var file = directory.resolve("backup.db").toString();
    quorate("moving", "snapshot", "save", file);
    server.kubectl("delete", "configmap", "paint");
    quorate("root", "group", "delete", "moving");
    quorate(
        "root",
        "group",
        "restore",
        "moving",
        file,
        "--owner=moving",
        "--bump-revision=1000000",
        "--mark-compacted");
    ApiServer.eventually(() ->
        assertThat(server.kubectl("get", "configmap", "--output=name"))
            .contains("configmap/paint"));
    assertThat(server.kubectl("get", "configmap", "paint", FACTS)).isEqualTo(facts);
    server.kubectl("label", "configmap", "paint", "restored=yes");
    return server.kubectl("get", "configmap", "paint", FACTS);
  }

  private void goBackToEtcd(ApiServer server, String facts) throws Exception {
    var file = directory.resolve("to-etcd.db").toString();
    server.close();
    quorate("moving", "snapshot", "save", file, "--format=etcd");
    var restore = new ProcessBuilder(EtcdTools.etcdutl().toString(), "snapshot", "restore", file);
    // The owner still logs in with its certificate.
    var url = "https://127.0.0.1:" + FreePorts.next();
    try (var _ =
        Etcd.restored(
            "owners-etcd",
            EtcdTools.etcd(),
            restore,
            etcd ->
                List.of(
                    "--listen-client-urls=http://%s,%s".formatted(etcd.endpoint(), url),
                    "--cert-file=" + pki.files().certificate("n1"),
                    "--key-file=" + pki.files().key("n1"),
                    "--trusted-ca-file=" + pki.ca(),
                    "--client-cert-auth"))) {
      startAs("moving", server, url);
      assertThat(server.kubectl("get", "configmap", "paint", FACTS)).isEqualTo(facts);
      server.kubectl("create", "configmap", "back");
      server.close();
    }
  }

  private ApiServer apiServer(String name) throws Exception {
    var programs = ApiServer.programs();
    var own = directory.resolve(name);
    return new ApiServer(programs, new Kubeadm(programs, own, List.of()), own);
  }

  private void startAs(String user, ApiServer server) throws IOException {
    startAs(user, server, "https://" + cluster.endpoints().replace(",", ",https://"));
  }

  private void startAs(String user, ApiServer server, String urls) throws IOException {
    server.start(
        urls,
        "--etcd-cafile=" + pki.ca(),
        "--etcd-certfile=" + pki.files().certificate(user),
        "--etcd-keyfile=" + pki.files().key(user));
  }

  private void start(Cluster nodes) throws Exception {
    cluster = nodes;
    pki = Pki.create("owners");
    for (var client : List.of("moving", "staying", "client")) {
      pki.files().addClient(client, Pki.inDays(365));
    }
    for (int node = 1; node <= nodes.size(); node++) {
      pki.files().addNode("n" + node, List.of("127.0.0.1"), Pki.inDays(365));
      pki.start(nodes, node, "n" + node, "--client-cert-auth");
    }
    IntStream.rangeClosed(1, nodes.size()).forEach(nodes::awaitReady);
    for (var user : List.of("root", "moving", "staying")) {
      quorate("root", "user", "add", user, "--no-password");
    }
    quorate("root", "user", "add", "patroni:secret");
    quorate("root", "auth", "enable");
  }

  private String quorate(String user, String... arguments) throws Exception {
    var command = Cluster.quorate(arguments);
    command.add("--endpoints=" + cluster.endpoint(1));
    command.addAll(pki.clientFlags(user));
    return Cluster.run(command).success();
  }
}
