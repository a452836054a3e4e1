package io.quorate.system.zookeeper;

import static io.quorate.system.zookeeper.Znodes.walk;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.Progress;
import io.quorate.server.restore.zookeeper.ZooKeeperData;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports the files of a real ZooKeeper, whose snapshots were taken under load.
@Tag(Suite.VARIANTS)
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
class TreeImportIT {
  private static final int SNAPSHOTS = Suite.isFull() ? 25 : 3;

  @TempDir static Path directory;
  private static Path data;
  private static Path logs;

  /// The persistent znodes at the end, as a client sees them.
  private static Map<String, String> expected;

  @BeforeAll
  static void runZooKeeper() throws Exception {
    data = directory.resolve("data");
    logs = directory.resolve("logs");
    try (var real = new RealZooKeeper(data, logs)) {
      var isOver = new AtomicBoolean();
      var load = new FutureTask<>(() -> writeUntil(isOver, real.port()));
      try (var client = TreeCluster.connect(real.address())) {
        // A larger tree takes longer to save, so more writes meet the snapshot.
        for (int i = 0; i < 500; i++) {
          client.create(
              "/" + (char) ('a' + i % 3) + "-" + i,
              new byte[200],
              Ids.OPEN_ACL_UNSAFE,
              CreateMode.PERSISTENT);
        }
      }
      new Thread(load).start();
      for (int i = 0; i < SNAPSHOTS; i++) {
        Thread.sleep(300);
        real.server.getZKDatabase().rollLog();
        real.server.takeSnapshot();
      }
      isOver.set(true);
      assertThat(load.get()).isGreaterThan(100);
      expected = walk(real.address());
    }
  }

  /// Sends random requests until the test is over. It closes its sessions, so that no ephemeral
  /// znode remains.
  private static int writeUntil(AtomicBoolean isOver, int port) throws IOException {
    var random = new Random(1);
    var requests = new DrawnTreeRequests(random);
    int count = 0;
    while (!isOver.get()) {
      try (var session = new RawSession(port)) {
        for (int i = 0; i < 200; i++, count++) {
          var request = requests.next();
          session.send(request.opCode(), RawSession.encode(request.body().toArray(Record[]::new)));
        }
        session.send(OpCode.closeSession, new byte[0]);
        RawSession.awaitClosed(session.socket());
      }
    }
    return count;
  }

  private static Path copy(Path from, Path to) throws Exception {
    Cluster.run(List.of("cp", "-r", from.toString(), to.toString())).success();
    return to.resolve("version-2");
  }

  /// Lists the files of a folder in the order of the zxids in their names.
  private static List<Path> files(Path folder) throws IOException {
    try (var all = Files.list(folder)) {
      return all.sorted(
              Comparator.comparingLong(
                  file -> Long.parseLong(file.toString().replaceFirst(".*\\.", ""), 16)))
          .toList();
    }
  }

  @Test
  void eachSnapshotAndTheLogsGiveTheSameTreeWhichGoesBack(@TempDir Path copies) throws Exception {
    var folder = copy(data, copies.resolve("data"));
    var superDigest =
        "--zookeeper-super-digest=" + RealZooKeeper.digestOf(RealZooKeeper.SUPER_SECRET);
    try (var cluster =
        new TreeCluster(1, "import", superDigest, "--zookeeper-sweep-interval=24h")) {
      for (int left = files(folder).size(); left >= 0; left--) {
        cluster
            .nodes
            .command(
                "group",
                "restore",
                TreeCluster.GROUP,
                folder.getParent().toString(),
                "--zookeeper-log-dir=" + logs,
                "--replace")
            .success();
        assertThat(walk(cluster.addresses())).as("with %s snapshots", left).isEqualTo(expected);
        if (left > 0) {
          Files.delete(files(folder).getLast());
        }
      }
      var back = copies.resolve("back");
      cluster
          .nodes
          .command(
              "snapshot",
              "save",
              back.toString(),
              "--format=zookeeper",
              "--accept=ttl-znodes",
              "--group=" + TreeCluster.GROUP)
          .success();
      try (var real = new RealZooKeeper(back, back)) {
        assertThat(walk(real.address())).as("after the way back").isEqualTo(expected);
      }
      try (var client = TreeCluster.connect(cluster.addresses())) {
        var stat = new Stat();
        client.addAuthInfo("digest", RealZooKeeper.SUPER_SECRET.getBytes(UTF_8));
        long newest = client.exists("/", false).getPzxid();
        client.create("/n", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL, stat);
        assertThat(stat.getCzxid()).isGreaterThan(newest);
      }
    }
  }

  private static ZooKeeperData read(Path snapshots, Path transactions) {
    return new ZooKeeperData(snapshots, transactions, Progress.NONE);
  }

  static int contentOf(ZooKeeperData imported) {
    var parts = new ArrayList<Bytes>();
    var writer = new PartWriter(PartWriter.Size.DEFAULT, parts::add);
    imported.readInto(writer);
    writer.finish(new LoadPart.End(new Meta.Revisions(imported.head().newest(), -1), false));
    return parts.hashCode();
  }

  @Test
  void sessionsAndEphemeralsAreDropped(@TempDir Path own) throws Exception {
    try (var real = new RealZooKeeper(own, own);
        var session = new RawSession(real.port())) {
      session.call(OpCode.create, new CreateRequest("/saved", null, Ids.OPEN_ACL_UNSAFE, 1));
      real.server.takeSnapshot();
      session.call(OpCode.create, new CreateRequest("/logged", null, Ids.OPEN_ACL_UNSAFE, 1));
    }
    var imported = read(own, own);
    assertThat(imported.ephemerals()).isEqualTo(2);
    assertThat(imported.znodes()).isEqualTo(4);
  }

  @Test
  void endOfASessionMayLackItsEphemerals(@TempDir Path own) throws Exception {
    ZooKeeperServer.setCloseSessionTxnEnabled(false);
    try (var real = new RealZooKeeper(own, own);
        var session = new RawSession(real.port())) {
      session.call(OpCode.create, new CreateRequest("/gone", null, Ids.OPEN_ACL_UNSAFE, 1));
      session.call(OpCode.create, new CreateRequest("/kept", null, Ids.OPEN_ACL_UNSAFE, 0));
      session.call(OpCode.closeSession);
    } finally {
      ZooKeeperServer.setCloseSessionTxnEnabled(true);
    }

    assertThat(read(own, own).znodes()).isEqualTo(5);
  }

  @Test
  void digestOfAnotherHashGivesAWarning(@TempDir Path own) throws Exception {
    var ofSha256 = new Id("digest", "ann:" + "A".repeat(43) + "=");
    var ofSha1 = new Id("digest", RealZooKeeper.digestOf("bob:secret"));
    try (var real = new RealZooKeeper(own, own);
        var session = new RawSession(real.port())) {
      session.call(
          OpCode.create, new CreateRequest("/ann", null, List.of(new ACL(31, ofSha256)), 0));
      session.call(OpCode.create, new CreateRequest("/bob", null, List.of(new ACL(31, ofSha1)), 0));
    }

    assertThat(read(own, own).warnings())
        .singleElement()
        .asString()
        .contains("1 znodes", "/ann", "SHA-1");
  }

  @Test
  void aclAboveTheLimitGivesAWarning(@TempDir Path own) throws Exception {
    var hosts =
        IntStream.range(0, 100).mapToObj(i -> new ACL(31, new Id("ip", "10.0.0." + i))).toList();
    try (var real = new RealZooKeeper(own, own);
        var session = new RawSession(real.port())) {
      session.call(OpCode.create, new CreateRequest("/wide", null, hosts, 0));
    }

    assertThat(read(own, own).warnings()).singleElement().asString().contains("/wide", "2 KiB");
  }

  @Test
  void znodeAboveTheRequestLimitIsNamed(@TempDir Path own) throws Exception {
    var path = "/" + "long-name-".repeat(10);
    var limit = "--max-request-bytes=100000";
    try (var cluster = Cluster.of(1, "import-limit", limit).startAll()) {
      try (var real = new RealZooKeeper(own, own);
          var session = new RawSession(real.port())) {
        session.call(
            OpCode.create, new CreateRequest("/fits", new byte[500_000], Ids.OPEN_ACL_UNSAFE, 0));
        cluster
            .command("group", "restore", "fits", real.server.takeSnapshot().toString())
            .success();
        session.call(
            OpCode.create, new CreateRequest(path, new byte[900_000], Ids.OPEN_ACL_UNSAFE, 0));
      }

      var refused = cluster.command("group", "restore", "large", own.toString());

      assertThat(refused.exit()).isEqualTo(1);
      assertThat(refused.err()).contains(path + " has 900000 bytes", "--max-request-bytes 900");
    }
  }

  @Test
  void missingFilesFailTheImport(@TempDir Path copies) throws Exception {
    var snapshots = copy(data, copies.resolve("data"));
    var transactions = copy(logs, copies.resolve("logs"));
    var firstLog = files(transactions).getFirst();
    var aside = Files.move(firstLog, copies.resolve("aside"));
    assertThatThrownBy(() -> read(transactions, transactions))
        .hasMessageContaining("has no snapshot");
    Files.move(aside, firstLog);
    var link = Files.createSymbolicLink(transactions.resolve("log.ffffff"), Path.of("missing"));
    assertThatThrownBy(() -> read(snapshots, transactions))
        .hasMessageContaining("not a regular file");
    Files.delete(link);
    for (var later : files(snapshots).stream().skip(1).toList()) {
      Files.delete(later);
    }
    Files.delete(files(transactions).get(1));
    assertThatThrownBy(() -> read(snapshots, transactions)).hasMessageContaining("are missing");
    Files.move(firstLog, transactions.resolve("log.1.gz"));
    assertThatThrownBy(() -> read(snapshots, transactions)).hasMessageContaining("is compressed");
  }

  /// A damaged file fails the import, changes nothing, or loses at most the last record with a
  /// warning.
  @Test
  void damageNeverGoesUnnoticed(@TempDir Path copies) throws Exception {
    var snapshots = copy(data, copies.resolve("data"));
    var transactions = copy(logs, copies.resolve("logs"));
    var intact = read(snapshots, transactions);
    int content = contentOf(intact);
    var random = new Random(1);
    int refused = 0;
    for (int round = 0; round < (Suite.isFull() ? 3_000 : 200); round++) {
      var file = files(round % 2 == 0 ? snapshots : transactions).getLast();
      var bytes = Files.readAllBytes(file);
      Files.write(file, damaged(bytes, random));
      try {
        var imported = read(snapshots, transactions);
        if (contentOf(imported) != content) {
          assertThat(imported.warnings())
              .as("round %s", round)
              .anyMatch(line -> line.contains("incomplete record"));
          assertThat(imported.lastZxid())
              .as("round %s", round)
              .isGreaterThanOrEqualTo(intact.lastZxid() - 1);
        }
      } catch (UsageException e) {
        refused++;
      }
      Files.write(file, bytes);
    }
    assertThat(refused).isPositive();
  }

  @Test
  void damageAcrossTheLastTwoRecordsFailsTheImport(@TempDir Path own) throws Exception {
    try (var real = new RealZooKeeper(own, own);
        var session = new RawSession(real.port())) {
      session.call(OpCode.create, new CreateRequest("/one", null, Ids.OPEN_ACL_UNSAFE, 0));
      session.call(OpCode.create, new CreateRequest("/two", null, Ids.OPEN_ACL_UNSAFE, 0));
    }
    var log = own.resolve("version-2/log.1");
    var bytes = ByteBuffer.wrap(Files.readAllBytes(log));
    // The file's header has 16 bytes. A record has a checksum of 8, a length of 4, and an end mark.
    int last = 0;
    for (int at = 16; bytes.getInt(at + 8) > 0; at += 13 + bytes.getInt(at + 8)) {
      last = at;
    }
    Files.write(log, bytes.putInt(last - 2, -1).array());

    assertThatThrownBy(() -> read(own, own)).hasMessageContaining("others follow it");
  }

  private static byte[] damaged(byte[] intact, Random random) {
    var bytes = intact.clone();
    int used = bytes.length;
    while (bytes[used - 1] == 0) {
      used--;
    }
    int at = random.nextInt(random.nextInt(10) == 0 ? 40 : used);
    for (int i = at; i < Math.min(used, at + 1 + random.nextInt(4)); i++) {
      bytes[i] = (byte) (random.nextBoolean() ? -1 : random.nextInt());
    }
    return bytes;
  }
}
