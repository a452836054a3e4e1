package io.quorate.system.zookeeper;

import static io.quorate.system.zookeeper.TreeImportIT.contentOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.config.UsageException;
import io.quorate.server.restore.Progress;
import io.quorate.server.restore.zookeeper.ZooKeeperData;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.EphemeralTypeEmulate353;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.apache.zookeeper.server.persistence.SnapStream.StreamMode;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.CreateTxnV0;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Imports the less usual kinds of files, which ZooKeeper's own classes write.
@Tag(Suite.VARIANTS)
class ZooKeeperFilesIT {
  private static final int BUILT_IN = 4;
  private static final long EPOCH = 1L << Integer.SIZE;

  @TempDir Path directory;
  private final DataTree tree = new DataTree();

  @BeforeAll
  static void configure() {
    RealZooKeeper.setProperties();
  }

  private static ZooKeeperData read(Path source) {
    return new ZooKeeperData(source, null, Progress.NONE);
  }

  private void create(String path, byte[] data, List<ACL> acl) {
    apply(OpCode.create, new CreateTxn(path, data, acl, false, -1));
  }

  private void apply(int opCode, Record transaction) {
    var header = new TxnHeader(1, 1, tree.lastProcessedZxid + 1, 1, opCode);
    assertThat(tree.processTxn(header, transaction).err).isZero();
  }

  private Path save(String name, StreamMode mode) throws IOException {
    var file = directory.resolve(name);
    SnapStream.setStreamMode(mode);
    try {
      new FileSnap(directory.toFile())
          .serialize(tree, new ConcurrentHashMap<>(), file.toFile(), false);
    } finally {
      SnapStream.setStreamMode(StreamMode.CHECKED);
    }
    return file;
  }

  private Path save(String name) throws IOException {
    return save(name, StreamMode.CHECKED);
  }

  /// Writes a log with a create for each path, in the format of version 3.3.
  private void log(long firstZxid, String... paths) throws IOException {
    try (var log = new FileTxnLog(directory.toFile())) {
      for (int i = 0; i < paths.length; i++) {
        var header = new TxnHeader(1, 1, firstZxid + i, 1, OpCode.create);
        var create = new CreateTxnV0(paths[i], null, Ids.OPEN_ACL_UNSAFE, false);
        log.append(new Request(1, 1, OpCode.create, header, create, header.getZxid()));
      }
      log.commit();
    }
  }

  /// Creates znodes whose data give compressed blocks of all kinds: blocks that do not shrink, that
  /// repeat data from far back, and that are nearly empty.
  private void fill() {
    var random = new Random(1);
    for (int i = 0; i < 12; i++) {
      var pattern = new byte[1 + random.nextInt(1 << (6 + i))];
      random.nextBytes(pattern);
      var data = new byte[random.nextInt(150_000)];
      for (int at = 0; at < data.length; at++) {
        data[at] = pattern[at % pattern.length];
      }
      create("/" + i, data, Ids.READ_ACL_UNSAFE);
    }
  }

  @ParameterizedTest
  @EnumSource
  void compressionChangesNothing(StreamMode mode) throws IOException {
    fill();
    int plain = contentOf(read(save("plain")));
    var backup = save("backup", mode);
    save("snapshot.c" + mode.getFileExtension(), mode);

    assertThat(ZooKeeperData.isSnapshot(backup)).isTrue();
    assertThat(read(backup).znodes()).isEqualTo(BUILT_IN + 12);
    assertThat(contentOf(read(backup))).isEqualTo(plain);
    assertThat(contentOf(new ZooKeeperData(directory, directory, Progress.NONE))).isEqualTo(plain);
  }

  @ParameterizedTest
  @EnumSource
  void damagedBackupIsRefusedOrGivesTheSameTree(StreamMode mode) throws IOException {
    for (int i = 0; i < 500; i++) {
      create("/" + i, new byte[i % 100], Ids.READ_ACL_UNSAFE);
    }
    var backup = save("backup", mode);
    var intact = Files.readAllBytes(backup);
    int content = contentOf(read(backup));
    var random = new Random(1);
    int refused = 0;
    int rounds = Suite.isFull() ? 2_000 : 60;
    for (int round = 0; round < rounds; round++) {
      int at = random.nextInt(round % 3 == 0 ? 60 : intact.length);
      var bytes = Arrays.copyOf(intact, round % 10 == 0 ? at + 1 : intact.length);
      bytes[at] = (byte) random.nextInt();
      Files.write(backup, bytes);
      try {
        assertThat(contentOf(read(backup))).as("round %s", round).isEqualTo(content);
      } catch (UsageException e) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(rounds / 2);
  }

  /// The last transaction leaves no trace in any `Stat`.
  @ParameterizedTest
  @CsvSource({"true, true, 2", "true, false, 2", "false, true, 2", "false, false, 1"})
  void backupEndsWithItsZxid(boolean hasDigest, boolean hasZxid, long expected) throws IOException {
    create("/a", null, Ids.OPEN_ACL_UNSAFE);
    apply(OpCode.createSession, new CreateSessionTxn(4_000));
    ZooKeeperServer.setDigestEnabled(hasDigest);
    ZooKeeperServer.setSerializeLastProcessedZxidEnabled(hasZxid);
    try {
      var imported = read(save("backup"));

      assertThat(imported.lastZxid()).isEqualTo(expected);
      assertThat(imported.warnings()).singleElement().asString().contains("later writes");
    } finally {
      ZooKeeperServer.setDigestEnabled(true);
      ZooKeeperServer.setSerializeLastProcessedZxidEnabled(true);
    }
  }

  @Test
  void completeSnapshotNeedsNoLogs() throws IOException {
    create("/a", null, Ids.OPEN_ACL_UNSAFE);
    create("/b", null, Ids.OPEN_ACL_UNSAFE);
    save("snapshot.2");
    assertThatThrownBy(() -> read(directory)).hasMessageContaining("--zookeeper-log-dir");

    log(1, "/a");
    assertThatThrownBy(() -> read(directory)).hasMessageContaining("--zookeeper-log-dir");
    assertThat(new ZooKeeperData(directory, directory, Progress.NONE).losses()).hasSize(1);

    log(2, "/b");
    assertThat(read(directory).warnings()).isEmpty();
  }

  @Test
  void emptyOrPartialSnapshotWithoutLogsIsImportedOnlyOnRequest() throws IOException {
    var empty = save("snapshot.0");
    assertThatThrownBy(() -> read(directory)).hasMessageContaining("--zookeeper-log-dir");
    assertThat(read(empty).znodes()).isEqualTo(BUILT_IN);

    create("/a", null, Ids.OPEN_ACL_UNSAFE);
    create("/b", null, Ids.OPEN_ACL_UNSAFE);
    var partial = save("snapshot.1");
    assertThatThrownBy(() -> read(directory)).hasMessageContaining("--zookeeper-log-dir");
    assertThatThrownBy(() -> new ZooKeeperData(partial, directory, Progress.NONE))
        .hasMessageContaining("needs ZooKeeper's dataDir");
    assertThat(read(partial).lastZxid()).isEqualTo(2);
    var named = new ZooKeeperData(directory, directory, Progress.NONE);
    assertThat(named.lastZxid()).isEqualTo(2);
    assertThat(named.losses()).anyMatch(line -> line.contains("between 0x1 and 0x2"));
  }

  @Test
  void logsOfAnEnsembleNeedNoIntactSnapshot() throws IOException {
    log(EPOCH + 1, "/a", "/a/b");
    log(3 * EPOCH + 1, "/c");
    assertThat(read(directory).znodes()).isEqualTo(BUILT_IN + 3);
    assertThat(read(directory).warnings()).isEmpty();

    Files.createFile(directory.resolve("snapshot.100000002"));
    assertThat(read(directory).znodes()).isEqualTo(BUILT_IN + 3);
  }

  @Test
  void logsFromALaterEpochMustNotNeedEarlierZnodes() throws IOException {
    log(3 * EPOCH + 1, "/a");
    assertThat(read(directory).losses()).singleElement().asString().contains("epoch 3");

    var damaged = Files.createFile(directory.resolve("snapshot.300000000"));
    assertThatThrownBy(() -> read(directory)).hasMessageContaining("is not usable");
    Files.delete(damaged);

    log(3 * EPOCH + 2, "/earlier/b");
    assertThatThrownBy(() -> read(directory)).hasMessageContaining("has no snapshot");
  }

  @Test
  void eachSchemeGetsItsNote() throws IOException {
    for (var scheme : List.of("sasl", "x509", "custom")) {
      create("/" + scheme, null, List.of(new ACL(31, new Id(scheme, "CN=ann"))));
    }
    log(3, "/custom");
    save("snapshot.3");

    assertThat(read(directory).warnings())
        .satisfiesExactly(
            sasl -> assertThat(sasl).contains("1 znodes", "/sasl", "--zookeeper-jaas-file"),
            x509 -> assertThat(x509).contains("1 znodes", "/x509", "tls://"),
            other -> assertThat(other).contains("1 znodes", "/custom", "no client"));
  }

  /// A backup under load lists the ACLs before it meets the znodes that were created meanwhile.
  @Test
  void znodeWhoseAclIsMissingAdmitsNobody() throws IOException {
    var acl = List.of(new ACL(31, new Id("ip", "127.0.0.1")));
    create("/late", null, acl);
    var acls = tree.getReferenceCountedAclCache();
    long number = acls.convertAcls(acl); // a second use
    acls.removeUsage(number);
    acls.removeUsage(number);

    assertThat(read(save("backup")).warnings())
        .anyMatch(line -> line.contains("/late") && line.contains("admit nobody"));
  }

  @Test
  void ttlOfVersion353IsNoEphemeral() throws Exception {
    long owner = EphemeralTypeEmulate353.ttlToEphemeralOwner(1_000);
    tree.createNode("/ttl", null, Ids.OPEN_ACL_UNSAFE, owner, -1, 1, 1);

    assertThat(read(save("backup")).znodes()).isEqualTo(BUILT_IN + 1);
  }
}
