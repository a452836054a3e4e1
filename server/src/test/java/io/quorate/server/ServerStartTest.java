package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.journal.DiskException;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.net.FreePorts;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ServerStartTest {
  private final List<Throwable> failures = new ArrayList<>();

  @TempDir Path directory = Path.of("");

  private static String freeUrl() throws Exception {
    return "http://127.0.0.1:" + FreePorts.next();
  }

  private ServerConfig config(String listenClient, String listenPeer) throws Exception {
    var peer = freeUrl();
    return ServerConfig.parse(
        List.of(
            "--name=n1",
            "--data-dir=" + directory,
            "--segment-bytes=1048576",
            "--listen-client-urls=" + listenClient,
            "--advertise-client-urls=" + freeUrl(),
            "--listen-peer-urls=" + listenPeer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=n1=" + peer),
        Map.of());
  }

  /// An unopenable store fails the start, as with a full disk or too many open files. It must not
  /// count as damage, which would permanently take the node out of service.
  @Test
  void unopenableStoreFailsTheStartWithAReason() throws Exception {
    Files.writeString(directory.resolve("store"), "no directory");
    var config = config(freeUrl(), freeUrl());
    assertThatThrownBy(() -> Server.start(config, failures::add))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("cannot open the store in " + directory.resolve("store"))
        .hasMessageContaining("this node did not start");
    assertThat(failures).isEmpty();
  }

  /// A restart would not repair a damaged store, so the process keeps running and reports why the
  /// node is out of service.
  @Test
  void damagedStoreKeepsTheNodeOutOfService() throws Exception {
    var config = config(freeUrl(), freeUrl());
    Server.start(config, failures::add).stop();
    try (var files = Files.walk(directory.resolve("store"))) {
      var manifest =
          files.filter(file -> file.toString().contains("MANIFEST")).findFirst().orElseThrow();
      var bytes = Files.readAllBytes(manifest);
      bytes[10] ^= 1;
      Files.write(manifest, bytes);
    }
    var server = Server.start(config, failures::add);
    try {
      assertThat(server.outOfService()).contains("cannot open the store in", "checksum mismatch");
    } finally {
      server.stop();
    }
    assertThat(failures).isEmpty();
  }

  /// @param file the path of a data file of etcd, relative to the parent of the data directory
  @ParameterizedTest
  @ValueSource(
      strings = {
        "data/member/snap/db",
        "data/member/wal/0000000000000000-0000000000000000.wal",
        "data/snap/db",
        "log/0000000000000003-00000000000004d2.wal"
      })
  void emptyNodeRefusesToTakeThePlaceOfEtcd(String file) throws Exception {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.createFile(directory.resolve(file));
    var config =
        ServerConfig.parse(
            List.of("--data-dir=" + directory.resolve("data")),
            Map.of("ETCD_WAL_DIR", directory.resolve("log").toString()));
    assertThatThrownBy(() -> Claim.take(config))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll(directory.toString(), "etcd's data", "quorate snapshot restore");
    try (var files = Files.walk(directory)) {
      assertThat(files.filter(Files::isRegularFile)).containsExactly(directory.resolve(file));
    }
  }

  @Test
  void emptyNodeRefusesABackupAsItsDirectory() throws Exception {
    var backup =
        List.of(
            Files.createFile(directory.resolve("default.db")),
            Files.createFile(directory.resolve("groups.txt")));
    var config = ServerConfig.parse(List.of("--data-dir=" + directory), Map.of());
    assertThatThrownBy(() -> Claim.take(config))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("is a backup", "quorate snapshot restore");
    try (var files = Files.list(directory)) {
      assertThat(files).containsExactlyInAnyOrderElementsOf(backup);
    }
  }

  @Test
  void defaultDirectoryOfEtcdCountsUnlessADirectoryIsGiven() {
    assertThat(ServerConfig.parse(List.of("--name=n1"), Map.of()).etcdDirs())
        .containsExactly(Path.of("n1.etcd"));
    assertThat(ServerConfig.parse(List.of("--data-dir=" + directory), Map.of()).etcdDirs())
        .isEmpty();
  }

  /// Version 0.3.0 founded clusters in directories that also held etcd's data, and their nodes must
  /// still start.
  @Test
  void nodeWithDataStartsBesideEtcdsData() throws Exception {
    var config = config(freeUrl(), freeUrl());
    Server.start(config, failures::add).stop();
    Files.createFile(Files.createDirectories(directory.resolve("member/snap")).resolve("db"));
    Server.start(config, failures::add).stop();
    assertThat(failures).isEmpty();
  }

  @Test
  void filesAreReadableOnlyByTheirOwner() throws Exception {
    var server = Server.start(config(freeUrl(), freeUrl()), failures::add);
    try {
      server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } finally {
      server.stop();
    }
    try (var files = Files.list(directory)) {
      for (var file : files.toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .as(file.toString())
            .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------");
      }
    }
    var segment = directory.resolve("journal").resolve("0000000000000001");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(segment)))
        .isEqualTo("rw-------");
    assertThat(failures).isEmpty();
  }

  @Test
  void listensAtAllUrls() throws Exception {
    var ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next());
    var urls = ports.stream().map(port -> "http://127.0.0.1:" + port).toList();
    var sameAgain = urls.get(0).replace("127.0.0.1", "localhost");
    var server =
        Server.start(
            config(
                String.join(",", urls.get(0), urls.get(1), sameAgain),
                String.join(",", urls.get(2), urls.get(3))),
            failures::add);
    try {
      for (int port : ports) {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
      }
      server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } finally {
      server.stop();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void newLifeUsesTheSameDirectoryAndAddresses() throws Exception {
    var server = Server.start(config(freeUrl(), freeUrl()), failures::add);
    try {
      server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      var ports = server.clientPorts();
      long term = Long.parseLong(server.summary().term());
      server.restart();
      assertThat(server.isSafe()).isFalse();
      assertThat(server.clientPorts()).isEqualTo(ports);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
      while (Long.parseLong(server.summary().term()) <= term && System.nanoTime() < end) {
        Thread.sleep(10);
      }
      assertThat(Long.parseLong(server.summary().term())).isGreaterThan(term);
    } finally {
      server.stop();
    }
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 100})
  void stopDuringARestartLeavesNothingRunning(int delayMillis) throws Exception {
    var config = config(freeUrl(), freeUrl());
    var server = Server.start(config, failures::add);
    var restart =
        new FutureTask<>(() -> {
          server.restart();
          return true;
        });
    new Thread(restart).start();
    Thread.sleep(delayMillis);
    server.stop();
    assertThat(server.isSafe()).isTrue();
    restart.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    Claim.take(config).close();
    assertThat(failures).isEmpty();
  }

  @Test
  void portZeroChoosesAFreePort() throws Exception {
    var server = Server.start(config("http://127.0.0.1:0", freeUrl()), failures::add);
    try {
      server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      int port = server.clientPorts().getFirst();
      assertThat(port).isPositive();
      new Socket(InetAddress.getLoopbackAddress(), port).close();
    } finally {
      server.stop();
    }
    assertThat(failures).isEmpty();
  }
}
