package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/// A Patroni process with its PostgreSQL. It logs in as `patroni` with the password `secret`, and
/// has the certificate `client`.
public final class Database {
  private static final Duration PROGRAM_TIME = PATIENCE.multipliedBy(3);

  private final Path patroni = Programs.fromPyPi("patroni[etcd3]==4.1.5", "psycopg2-binary");
  private final Path postgres = Programs.fromCondaForge("postgresql=18");
  private final Path directory;
  private final String endpoints;
  private final CertificateDirectory certificates;
  private final String name;
  private final int port = FreePorts.next();
  private final Process process;
  private boolean isKilled;

  public Database(String name, Path directory, String endpoints, CertificateDirectory certificates)
      throws IOException, InterruptedException {
    this.directory = directory;
    this.endpoints = endpoints;
    this.certificates = certificates;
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
            endpoints,
            certificates.certificate(CertificateDirectory.CA),
            certificates.certificate("client"),
            certificates.key("client"),
            port,
            directory.resolve(name),
            postgres);
  }

  public String sql(String statement) throws IOException, InterruptedException {
    var server = "host=127.0.0.1 user=postgres port=" + port;
    var psql = postgres.resolve("psql").toString();
    return Cluster.run(List.of(psql, "-XAtq", "-c", statement, server)).success();
  }

  public void await(String query, String result) {
    Awaitility.await(name + ": " + query + "; see " + directory)
        .atMost(PROGRAM_TIME)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(sql(query)).isEqualTo(result));
  }

  /// Kills Patroni and PostgreSQL, like a power cut.
  public void kill() throws IOException, InterruptedException {
    if (isKilled) {
      return;
    }
    isKilled = true;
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
  }
}
