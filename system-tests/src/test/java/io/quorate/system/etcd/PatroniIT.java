package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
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
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final List<Database> databases = new ArrayList<>();
  private Path patroni;
  private Path postgres;
  private Path directory;
  private Cluster cluster;
  private CertificateDirectory certificates;

  /// A Patroni process with its PostgreSQL.
  private final class Database {
    final String name;
    final int port = FreePorts.next();
    final Process process;

    Database(String name) throws IOException {
      this.name = name;
      var command = new ArrayList<String>();
      if (System.getProperty("user.name").equals("root")) {
        // PostgreSQL refuses to run as root. In a user namespace, root has another number.
        command.addAll(List.of("unshare", "--map-user=nobody", "--map-group=65534"));
      }
      command.add(patroni.resolve("patroni").toString());
      command.add(Files.writeString(directory.resolve(name + ".yml"), configuration()).toString());
      process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve(name + ".log").toFile())
              .start();
      databases.add(this);
    }

    private String configuration() throws IOException {
      return """
      scope: shop
      name: %1$s
      restapi: {listen: "127.0.0.1:%2$s", connect_address: "127.0.0.1:%2$s"}
      etcd3:
        hosts: "%3$s"
        protocol: https
        cacert: "%4$s"
        cert: "%5$s"
        key: "%6$s"
        username: patroni
        password: secret
      bootstrap:
        dcs: {ttl: 30, loop_wait: 2, retry_timeout: 14}
        initdb: [no-sync]
      watchdog: {mode: "off"}
      postgresql:
        listen: "127.0.0.1:%7$s"
        connect_address: "127.0.0.1:%7$s"
        data_dir: "%8$s"
        bin_dir: "%9$s"
        pgpass: "%8$s.pgpass"
        parameters: {unix_socket_directories: ""}
        pg_hba: [host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
        authentication:
          superuser: {username: postgres}
          replication: {username: replicator, password: secret}
      """
          .formatted(
              name,
              FreePorts.next(),
              cluster.endpoints(),
              certificates.certificate(CertificateDirectory.CA),
              certificates.certificate("client"),
              certificates.key("client"),
              port,
              directory.resolve(name),
              postgres);
    }

    String sql(String statement) throws IOException, InterruptedException {
      var server = "host=127.0.0.1 user=postgres port=" + port;
      var psql = postgres.resolve("psql").toString();
      return Cluster.run(List.of(psql, "-XAtq", "-c", statement, server)).success();
    }

    void await(String query, String result) {
      Awaitility.await(name + ": " + query + "; see " + directory)
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(500))
          .untilAsserted(() -> assertThat(sql(query)).isEqualTo(result));
    }

    /// Kills Patroni and PostgreSQL, like a power cut.
    void kill() throws IOException, InterruptedException {
      var all = new ArrayList<>(process.descendants().toList());
      process.destroyForcibly().waitFor();
      // PostgreSQL is not a child of Patroni.
      var pidFile = directory.resolve(name).resolve("postmaster.pid");
      if (Files.exists(pidFile)) {
        ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst()))
            .ifPresent(server -> {
              all.add(server);
              server.descendants().forEach(all::add);
            });
      }
      all.forEach(ProcessHandle::destroyForcibly);
      databases.remove(this);
    }
  }

  @BeforeEach
  void startCluster() throws Exception {
    patroni = Programs.fromPyPi("patroni[etcd3]==4.1.5", "psycopg2-binary");
    postgres = Programs.fromCondaForge("postgresql=18");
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
    for (var database : List.copyOf(databases)) {
      database.kill();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void replicaTakesOverWhenThePrimaryDies() throws Exception {
    var first = new Database("first");
    first.await("select pg_is_in_recovery()", "f");
    Awaitility.await().atMost(PATIENCE).until(() -> leader().equals("first"));
    first.sql("create table orders (id int); insert into orders values (1)");
    var second = new Database("second");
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
