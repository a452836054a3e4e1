package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Patroni manages two PostgreSQL servers through the JSON gateway, with mutual TLS and a user who
/// may use only its prefix.
@Tag(Programs.TAG)
class PatroniIT {
  private static final Duration PROGRAM_TIME = PATIENCE.multipliedBy(3);

  private final List<Database> databases = new ArrayList<>();
  private Path directory;
  private Cluster cluster;
  private CertificateDirectory certificates;

  private Database startDatabase(String name) throws Exception {
    var database = new Database(name, directory, cluster.endpoints(), certificates);
    databases.add(database);
    return database;
  }

  @BeforeEach
  void startCluster() throws Exception {
    cluster = Cluster.of(3, "patroni");
    directory = cluster.data(1).resolveSibling("patroni");
    certificates = CertificateDirectory.open(directory);
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addClient("client", end);
    for (int node = 1; node <= 3; node++) {
      certificates.addNode("n" + node, List.of("127.0.0.1"), end);
      start(node);
    }
    for (int node = 1; node <= 3; node++) {
      cluster.awaitReady(node);
    }
    etcdctl("user", "add", "root:secret");
    etcdctl("user", "grant-role", "root", "root");
    etcdctl("role", "add", "patroni");
    etcdctl("role", "grant-permission", "patroni", "--prefix", "readwrite", "/service/");
    etcdctl("user", "add", "patroni:secret");
    etcdctl("user", "grant-role", "patroni", "patroni");
    etcdctl("auth", "enable");
  }

  private void start(int node) throws IOException {
    var flags = new ArrayList<>(cluster.flags(node));
    flags.replaceAll(flag -> flag.replace("http://", "https://"));
    for (var side : List.of("--", "--peer-")) {
      flags.add(side + "cert-file=" + certificates.certificate("n" + node));
      flags.add(side + "key-file=" + certificates.key("n" + node));
      flags.add(side + "trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA));
      flags.add(side + "client-cert-auth");
    }
    cluster.startWith(node, flags.toArray(String[]::new));
  }

  private String etcdctl(String... arguments) throws IOException, InterruptedException {
    var builder = EtcdTools.etcdctl("https://" + cluster.endpoint(1), arguments);
    builder
        .command()
        .addAll(
            List.of(
                "--command-timeout=30s",
                "--dial-timeout=30s",
                "--cacert=" + certificates.certificate(CertificateDirectory.CA),
                "--cert=" + certificates.certificate("client"),
                "--key=" + certificates.key("client")));
    return Cluster.run(builder).success();
  }

  private String leader() throws IOException, InterruptedException {
    return etcdctl("--user=root:secret", "get", "/service/shop/leader", "--print-value-only");
  }

  @AfterEach
  void end() throws Exception {
    for (var database : databases) {
      database.kill();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void replicaTakesOverWhenThePrimaryDies() throws Exception {
    var first = startDatabase("first");
    first.await("select pg_is_in_recovery()", "f");
    Awaitility.await().atMost(PROGRAM_TIME).until(() -> leader().equals("first"));
    first.sql("create table orders (id int); insert into orders values (1)");
    var second = startDatabase("second");
    second.await("select count(*) from orders", "1");

    // Patroni loses its node, and the cluster its leader. PostgreSQL must not notice.
    for (int node = 1; node <= 3; node++) {
      cluster.kill(node);
      start(node);
      cluster.awaitReady(node);
      first.sql("insert into orders values (2)");
    }
    second.await("select count(*) from orders", "4");
    assertThat(leader()).isEqualTo("first");
    assertThat(Files.readString(directory.resolve("first.log"))).doesNotContain("Demoting");

    first.kill();
    second.await("select pg_is_in_recovery()", "f");
    assertThat(leader()).isEqualTo("second");
    second.sql("insert into orders values (3)");
    assertThat(second.sql("select count(*) from orders")).isEqualTo("5");
  }
}
