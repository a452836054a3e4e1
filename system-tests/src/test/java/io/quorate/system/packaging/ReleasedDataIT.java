package io.quorate.system.packaging;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.FeatureLevel;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Follow;
import io.quorate.system.Node;
import io.quorate.system.RecordedCluster;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import io.quorate.system.backup.RecordedArchive;
import io.quorate.system.backup.RunningBackup;
import io.quorate.system.zookeeper.RecordedLogins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that this build opens data of released versions and runs a program compiled against the
/// client of the last one. `compat/released/README.md` describes the files.
///
/// The tests run side by side, because their nodes spend much of the time waiting for an election.
@Tag(Suite.DATA)
@Execution(ExecutionMode.CONCURRENT)
class ReleasedDataIT {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final String ROOT_PASSWORD = "root's secret";
  private static final Path SCRIPTS = Path.of("../compat/released").toAbsolutePath();

  /// The files of all releases.
  private static List<Path> allFiles(String ending) throws IOException {
    try (var files = Files.walk(Releases.DATA)) {
      var found = files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
      assertThat(found).isNotEmpty();
      return found;
    }
  }

  /// The files of all releases in a full run. Otherwise only the first one, which has the oldest
  /// format.
  private static List<Path> files(String ending) throws IOException {
    return Suite.isFull() ? allFiles(ending) : allFiles(ending).subList(0, 1);
  }

  /// The files of all releases in a full run. Otherwise the oldest and the newest one.
  private static List<Path> filesOrEnds(String ending) throws IOException {
    var all = allFiles(ending);
    return Suite.isFull() ? all : List.of(all.getFirst(), all.getLast());
  }

  static List<Path> killedNodes() throws IOException {
    return filesOrEnds("-KILL.tar.gz");
  }

  static List<Path> stoppedNodes() throws IOException {
    return filesOrEnds("-TERM.tar.gz");
  }

  static List<Path> snapshots() throws IOException {
    return filesOrEnds(".snapshot.gz");
  }

  private static String run(String... command) throws Exception {
    var builder = new ProcessBuilder(command);
    builder
        .environment()
        .put("PATH", EtcdTools.etcdctl().getParent() + ":" + System.getenv("PATH"));
    var ran = Cluster.run(builder);
    assertThat(ran.exit()).as("%s: %s", List.of(command), ran.err()).isZero();
    return ran.out();
  }

  private static String describe(String endpoint) throws Exception {
    return run(SCRIPTS.resolve("describe").toString(), endpoint);
  }

  /// Unpacks a recording beside the nodes of a cluster.
  private static Path unpack(Path recording, Cluster cluster) throws Exception {
    return RecordedCluster.unpack(recording, cluster.data(1).resolveSibling("recording"));
  }

  /// A node that has not started yet, for the restore of a recording.
  private static Cluster targetOf(Path recording, String... flags) throws IOException {
    return Cluster.of(1, RecordedCluster.nameOf(recording, "restored"), flags);
  }

  private static void restore(Cluster cluster, Path snapshot, String... options) throws Exception {
    var restore = Cluster.quorate("snapshot", "restore", snapshot.toString());
    restore.addAll(List.of(options));
    cluster.flags(1).stream()
        .filter(flag -> flag.matches("--(name|data-dir|initial-.*)=.*"))
        .forEach(restore::add);
    run(restore.toArray(String[]::new));
    cluster.startAll();
  }

  /// The lost node cannot publish the feature level that it supports.
  @Test
  void diskThatWasLostBeforeTheUpgradeIsReplaced() throws Exception {
    var recording = Releases.data("0.2.0").resolve("raft-3-TERM.tar.gz");
    try (var recorded = new RecordedCluster(recording, "lost-disk")) {
      var cluster = recorded.processes();
      var endpoints = recorded.endpoints();
      var expected = Files.readAllLines(recorded.file("expected"));
      Directories.delete(recorded.file("n3"));
      recorded.launchAll();
      cluster.awaitReady(1);
      cluster.awaitReady(2);
      recorded.awaitLevel(FeatureLevel.OLDEST_PEER, 1, 2); // n3 could return with the last release
      var replace =
          Cluster.quorate(
              "member", "replace", "n3", "--write-plainly", "--endpoints=" + endpoints.get(0));
      assertThat(Cluster.run(replace).success()).endsWith("replaced n3");
      cluster.awaitReady(3);
      recorded.awaitCurrentLevel(1, 2, 3);
      assertThat(describe(endpoints.get(2)).lines().toList()).isEqualTo(strip(expected));
      cluster.kill(1);
      try (var node = Node.at(endpoints.get(2))) {
        Awaitility.await("n2 and the new node are a quorum")
            .atMost(PATIENCE)
            .ignoreExceptions()
            .until(() -> node.get("x").hasHeader());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("killedNodes")
  @Tag(Suite.DOOR)
  void directoryOfAKilledNodeOpensCompletely(Path archive) throws Exception {
    checkOpensCompletely(archive);
  }

  @ParameterizedTest
  @MethodSource("stoppedNodes")
  void directoriesOfStoppedNodesOpenCompletely(Path archive) throws Exception {
    checkOpensCompletely(archive);
  }

  private static void checkOpensCompletely(Path archive) throws Exception {
    try (var cluster = new RecordedCluster(archive, "nodes")) {
      var expected = Files.readAllLines(cluster.file("expected"));
      var endpoints = cluster.start();
      for (var endpoint : endpoints) {
        assertThat(describe(endpoint).lines().toList()).isEqualTo(strip(expected));
      }
      try (var node = Node.at(endpoints.getFirst())) {
        long revision = node.status().getHeader().getRevision();
        run(
            EtcdTools.etcdctl().toString(),
            "--endpoints=" + endpoints.getFirst(),
            "alarm",
            "disarm");
        assertThat(node.put("after", "x")).isEqualTo(revision + 1);
      }
    }
  }

  @Test
  void defragmentationMovesOldValuesToFiles() throws Exception {
    var recording = Releases.data("0.3.0").resolve("raft-1-KILL.tar.gz");
    try (var cluster = new RecordedCluster(recording, "values")) {
      var expected = new ArrayList<>(strip(Files.readAllLines(cluster.file("expected"))));
      expected.set(expected.size() - 1, "alarms:");
      var endpoint = cluster.start().getFirst();
      for (var command : List.of(List.of("alarm", "disarm"), List.of("defrag"))) {
        var line = Cluster.quorate(command.toArray(String[]::new));
        line.add("--endpoints=" + endpoint);
        Cluster.run(line).success();
      }
      cluster.processes().kill(1);
      cluster.start();

      assertThat(cluster.file("n1/store")).isDirectoryRecursivelyContaining("glob:**.values");
      assertThat(describe(endpoint).lines().toList()).isEqualTo(expected);
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void groupsKeepLocksAndSessionsAndFinishTheirTransactions() throws Exception {
    for (var archive : files("groups-1-prepared.tar.gz")) {
      try (var cluster = new RecordedCluster(archive, "groups");
          var client = QuorateClient.connect(cluster.start()).within(PATIENCE)) {
        RecordedGroups.checkTransactions(client);
        RecordedGroups.checkGroupsAndLocks(client);
        RecordedGroups.checkSessions(client);
      }
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void backupOfAllGroupsIsRestored() throws Exception {
    for (var archive : files("groups-backup.tar.gz")) {
      try (var cluster = targetOf(archive)) {
        restore(cluster, unpack(archive, cluster));
        try (var client = QuorateClient.connect(cluster.endpoint(1))) {
          RecordedGroups.checkGroupsAndLocks(client);
        }
      }
    }
  }

  @Test
  void erasAndUsersAreKeptAndALargeDeleteIsFinished() throws Exception {
    for (var archive : files("changed-3-deleting.tar.gz")) {
      try (var cluster = new RecordedCluster(archive, "changed").withRootPassword(ROOT_PASSWORD)) {
        var endpoints = cluster.start();
        try (var root = RecordedChanges.connect(endpoints, "root")) {
          RecordedChanges.checkLargeDelete(
              root, Releases.since("0.5.0").contains(Releases.versionOf(archive)));
          RecordedChanges.checkEras(root);
        }
        cluster.processes().kill(1); // the quorum now needs the successor of the first n3
        RecordedChanges.checkKeysAndRights(endpoints.subList(1, 3));
      }
    }
  }

  /// A group begins to raise its feature level with its first election. So all nodes are killed
  /// after an election, each time a little later, until both groups have raised it.
  @Test
  void nodesThatAreKilledWhileTheirGroupsRiseLoseNothing() throws Exception {
    var recording = Releases.data("0.3.0").resolve("changed-3-deleting.tar.gz");
    try (var cluster = new RecordedCluster(recording, "rising").withRootPassword(ROOT_PASSWORD)) {
      var nodes = cluster.processes();
      for (int millis : List.of(0, 10, 30, 100, 300, 1_000)) {
        long elections = countInLogs(nodes, " is the leader in ");
        cluster.launchAll();
        Awaitility.await("an election")
            .atMost(PATIENCE.multipliedBy(3))
            .pollInterval(Duration.ofMillis(5))
            .until(() -> countInLogs(nodes, " is the leader in ") > elections);
        Thread.sleep(millis);
        List.of(1, 2, 3).forEach(nodes::kill);
        if (countInLogs(nodes, "has feature level") >= 2) {
          break;
        }
      }

      var endpoints = cluster.start();
      try (var root = RecordedChanges.connect(endpoints, "root")) {
        RecordedChanges.checkLargeDelete(root, false);
        RecordedChanges.checkEras(root);
      }
      RecordedChanges.checkKeysAndRights(endpoints);
    }
  }

  private static long countInLogs(Cluster cluster, String text) {
    return IntStream.rangeClosed(1, cluster.size())
        .mapToObj(cluster::log)
        .flatMap(String::lines)
        .filter(line -> line.contains(text))
        .count();
  }

  @Test
  void backupWithUsersIsRestored() throws Exception {
    for (var archive : files("users-backup.tar.gz")) {
      try (var cluster = targetOf(archive)) {
        restore(cluster, unpack(archive, cluster));
        RecordedChanges.checkKeysAndRights(List.of(cluster.endpoint(1)));
      }
    }
  }

  /// The data were recorded after the nodes had been killed. Each group is read through the drained
  /// node, which forwards the calls.
  @Test
  void placedGroupsKeepValueFilesMachinesAndOwners() throws Exception {
    for (var archive : files("placed-4-killed.tar.gz")) {
      try (var cluster = new RecordedCluster(archive, "placed").withRootPassword(ROOT_PASSWORD)) {
        assertThat(cluster.file(".")).isDirectoryRecursivelyContaining("glob:**.values");
        var endpoints = cluster.start();
        RecordedPlacement.checkMap(endpoints);
        RecordedPlacement.checkGroups(endpoints.subList(3, 4));
      }
    }
  }

  @Test
  void backupOfPlacedGroupsIsRestored() throws Exception {
    for (var archive : files("placed-backup.tar.gz")) {
      try (var cluster = targetOf(archive)) {
        restore(cluster, unpack(archive, cluster), "--bump-revision=0");
        RecordedPlacement.checkGroups(List.of(cluster.endpoint(1)));
      }
    }
  }

  /// The data were recorded after the nodes had been killed.
  @Test
  void treeKeepsItsZnodesAndALongLeaseItsUsedTime() throws Exception {
    for (var archive : files("tree-3-killed.tar.gz")) {
      try (var cluster = new RecordedCluster(archive, "tree")) {
        var endpoints = cluster.start();
        RecordedTree.checkLongLease(endpoints.getFirst());
        var addresses = endpoints.stream().map(RecordedTree::addressAt).toList();
        for (var address : addresses) {
          RecordedTree.checkZnodes(address, cluster.file("expected"));
        }
        RecordedTree.checkRightsAndSequence(addresses.getFirst());
      }
    }
  }

  @Test
  void backupOfATreeIsRestored() throws Exception {
    for (var archive : files("tree-backup.tar.gz")) {
      var address = "127.0.0.1:" + FreePorts.next();
      try (var cluster = targetOf(archive, RecordedTree.listenFlag(address))) {
        restore(cluster, unpack(archive, cluster));
        RecordedTree.checkZnodes(address, archive.resolveSibling("tree-backup.txt"));
        RecordedTree.checkRightsAndSequence(address);
      }
    }
  }

  /// The data were recorded after the nodes had been killed. The store of `default` on n4 was
  /// copied from another node as files.
  @Test
  void zonesLoginsAndACopiedStoreAreKept(@TempDir Path folder) throws Exception {
    for (var archive : files("zoned-4-copied.tar.gz")) {
      var logins = new RecordedLogins(folder.resolve(Releases.versionOf(archive)));
      try (var cluster = new RecordedCluster(archive, "zoned")) {
        logins.flags().forEach(flag -> cluster.processes().addFlag(1, flag));
        var endpoints = cluster.start();
        logins.checkSession(cluster.file("session"));
        logins.checkAcls();
        RecordedZones.checkKeys(endpoints.getLast());
        RecordedZones.checkZonesSteerTheGroup(endpoints);
      }
    }
  }

  @Test
  void backupWithZonesAndLoginsIsRestored(@TempDir Path folder) throws Exception {
    for (var archive : files("zoned-backup.tar.gz")) {
      var logins = new RecordedLogins(folder.resolve(Releases.versionOf(archive)));
      try (var cluster = targetOf(archive)) {
        logins.flags().forEach(flag -> cluster.addFlag(1, flag));
        restore(cluster, unpack(archive, cluster));
        logins.checkAcls();
        RecordedZones.checkKeys(cluster.endpoint(1));
      }
    }
  }

  /// The data were recorded after the node had been killed. The moments before and after the
  /// upgrade are in the same generation.
  @Test
  void archiveIsContinuedAndRestored() throws Exception {
    for (var packed : files("archived-1-killed.tar.gz")) {
      try (var cluster = new RecordedCluster(packed, "archived").withRootPassword("secret");
          var restored = targetOf(packed)) {
        var archive = cluster.file("archive").toString();
        Cluster.run(Cluster.quorate("backup", "verify", archive)).success();
        var login = List.of("--endpoints=" + cluster.start().getFirst(), "--user=root:secret");
        try (var backup = new Follow(quorate(login, "backup", "run", archive))) {
          backup.await("continuing the archive");
          Cluster.run(quorate(login, "put", "upgraded", "yes")).success();
          Awaitility.await()
              .until(() ->
                  Cluster.run(Cluster.quorate("backup", "changes", archive, "upgraded"))
                      .out()
                      .contains("upgraded"));
          assertThat(backup.lines()).noneMatch(line -> line.contains("gap"));
        }
        var moment = cluster.file("moment");
        Cluster.run(Cluster.quorate("backup", "extract", archive, moment.toString())).success();
        restore(restored, moment);
        RecordedArchive.checkLastMoment(restored.endpoint(1));
      }
    }
  }

  /// The last files of the archive lack the revision of the deleted group, which was the highest. A
  /// restore must still continue above it, or fencing tokens would repeat.
  @Test
  void revisionOfADeletedGroupThatVersion7ForgotStillCounts() throws Exception {
    var recording = Releases.data("0.7.0").resolve("deleted-1-archived.tar.gz");
    try (var cluster = new RecordedCluster(recording, "deleted")) {
      var archive = cluster.file("archive");
      var moment = RunningBackup.json("list", archive).get("lastMoment").getAsString();
      var endpoint = cluster.start().getFirst();
      try (var backup = new RunningBackup(archive, List.of("--endpoints=" + endpoint))) {
        backup.awaitMark();
      }

      assertThat(RunningBackup.json("verify", archive).getAsJsonArray("generations")).hasSize(1);
      var extracted =
          RunningBackup.json(
              "extract",
              archive,
              cluster.file("out"),
              "--moment=" + moment,
              "--bump-revision=1000000000");
      assertThat(extracted.toString())
          .contains("\"revision\":3,\"newRevision\":" + (51 + 1_000_000_000));
    }
  }

  /// The data were recorded after the nodes had been killed.
  @Test
  void localReadsAndASeparateDatabaseAreKept() throws Exception {
    for (var archive : files("separate-3-killed.tar.gz")) {
      try (var cluster = new RecordedCluster(archive, "separate")) {
        for (var node : List.of("n1", "n2", "n3")) {
          assertThat(cluster.file(node)).isDirectoryRecursivelyContaining("glob:**/group-*/*.sst");
        }
        var expected = Files.readAllLines(cluster.file("expected"));
        for (var endpoint : cluster.start()) {
          RecordedSeparation.checkLargeGroup(endpoint);
          RecordedSeparation.checkLocalReads(endpoint);
          try (var node = Node.at(endpoint, "large")) {
            assertThat(node.hash(Long.parseLong(expected.getFirst())))
                .isEqualTo((int) Long.parseLong(expected.getLast()));
          }
        }
      }
    }
  }

  @Test
  void backupWithLocalReadsAndASeparateDatabaseIsRestored() throws Exception {
    for (var archive : files("separate-backup.tar.gz")) {
      try (var cluster = targetOf(archive)) {
        restore(cluster, unpack(archive, cluster));
        RecordedSeparation.checkLargeGroup(cluster.endpoint(1));
        RecordedSeparation.checkLocalReads(cluster.endpoint(1));
      }
    }
  }

  /// The data were recorded after the nodes had been killed, during a restore of the tenant's
  /// group.
  @Test
  void tenantKeepsItsUsersItsGapAndItsTransactions() throws Exception {
    for (var archive : files("tenant-3-suspended.tar.gz")) {
      try (var cluster = new RecordedCluster(archive, "tenant").withRootPassword(ROOT_PASSWORD)) {
        var tenant = new RecordedTenant(cluster.file(""));
        List.of(1, 2, 3).forEach(node -> cluster.processes().addFlag(node, tenant.tokenFlag()));
        var endpoints = cluster.start();
        tenant.checkTenant(endpoints);
        tenant.checkSession(endpoints);
        RecordedTenant.checkSuspendedTransactions(endpoints);
      }
    }
  }

  @Test
  void backupWithATenantIsRestored() throws Exception {
    for (var archive : files("tenant-backup.tar.gz")) {
      try (var cluster = targetOf(archive)) {
        var tenant = new RecordedTenant(unpack(archive, cluster));
        // The file of a tenant records that its group has needed a login.
        assertThat(cluster.restore(1, tenant.folder().resolve("shop.db")).err())
            .contains("--accept open-access");
        cluster.addFlag(1, tenant.tokenFlag());
        restore(cluster, tenant.folder().resolve("backup"), "--bump-revision=0");
        tenant.checkTenant(List.of(cluster.endpoint(1)));
      }
    }
  }

  /// The data were recorded after the node, its command `move follow` and etcd had been killed.
  @Test
  void groupContinuesToFollowItsEtcdAndReplacesIt() throws Exception {
    for (var packed : files("following-1-killed.tar.gz")) {
      try (var cluster = new RecordedCluster(packed, "following")) {
        var old = new LocalMember("old", cluster.host(2), 2379, 2380);
        var line = new ArrayList<>(List.of(EtcdTools.etcdOfDebian().toString()));
        line.addAll(old.flags(List.of(old), "etcd-cluster", cluster.file("etcd")));
        try (var etcd = new Follow(line)) {
          cluster.processes().addFlag(1, "--take-over-client-urls=" + old.clientUrl());
          var own = List.of("--endpoints=" + cluster.start().getFirst(), "--timeout=30");
          etcd.await("ready to serve");
          Cluster.run(EtcdTools.etcdctl(old.endpoint(), "put", "upgraded", "yes")).success();
          var expected = describe(old.endpoint());
          try (var follow =
              new Follow(quorate(own, "move", "follow", "--from=" + old.endpoint()))) {
            follow.await("follows etcd");
            assertThat(follow.lines()).noneMatch(each -> each.contains("Copying"));
            Cluster.run(quorate(own, "move", "cut-over", "--stop=kill -9 " + etcd.pid())).success();
          }
          assertThat(comparable(describe(old.endpoint()))).isEqualTo(comparable(expected));
        }
      }
    }
  }

  /// etcd and Quorate compute different hashes, and etcd lists the keys of a lease in random order.
  private static List<String> comparable(String description) {
    return description
        .lines()
        .filter(line -> !line.startsWith("hash "))
        .map(line -> line.startsWith("granted ") ? withSortedKeys(line) : line)
        .toList();
  }

  private static String withSortedKeys(String lease) {
    return Stream.of(lease.split("[\\[,\\]]")).sorted().toList().toString();
  }

  private static List<String> quorate(List<String> options, String... arguments) {
    var command = Cluster.quorate(arguments);
    command.addAll(options);
    return command;
  }

  private static List<String> strip(List<String> lines) {
    return String.join("\n", lines).strip().lines().toList();
  }

  @ParameterizedTest
  @MethodSource("snapshots")
  @Tag(Suite.DOOR)
  void snapshotIsRestoredCompletely(Path packed, @TempDir Path folder) throws Exception {
    var protocol = packed.getFileName().toString().replace(".snapshot.gz", "");
    try (var cluster = targetOf(packed, "--protocol=" + protocol)) {
      var source =
          RecordedCluster.unpack(packed.resolveSibling(protocol + "-3-TERM.tar.gz"), folder);
      var expected = new ArrayList<>(Files.readAllLines(source.resolve("expected")));
      expected.set(expected.size() - 1, "alarms:"); // raised after the snapshot
      var file = source.resolve("snapshot");
      try (var in = new GZIPInputStream(Files.newInputStream(packed))) {
        Files.copy(in, file);
      }
      restore(cluster, file, "--bump-revision=0");
      assertThat(describe(cluster.endpoint(1)).lines().toList()).isEqualTo(strip(expected));
    }
  }

  /// The program runs once with the libraries of the package, and once with only the client's jar
  /// for applications.
  @Test
  @Tag(Suite.DOOR)
  void programCompiledAgainstTheReleasedClientRuns() throws Exception {
    try (var cluster = Cluster.of(1, "released/program").startAll()) {
      var program = Releases.data(Releases.last()).resolve("client-program.jar");
      for (var client : List.of(Built.LIB + "/*", Built.CLIENT_JAR.toString())) {
        assertThat(run(JAVA, "-cp", program + ":" + client, "ClientProgram", cluster.endpoint(1)))
            .contains("all answers are right");
      }
    }
  }

  /// Classes in any other package could conflict with those of the application's own libraries.
  @Test
  @Tag(Suite.DOOR)
  void clientJarContainsOnlyPackagesOfTheClient() throws Exception {
    try (var jar = new JarFile(Built.CLIENT_JAR.toFile())) {
      assertThat(jar.stream().map(JarEntry::getName).filter(name -> name.endsWith(".class")))
          .hasSizeGreaterThan(1_000)
          .allMatch(name -> name.startsWith("io/quorate/client/"));
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void artifactsKeepTheirPublicApi() throws Exception {
    var starter = Built.jar("java/spring/target", "spring-boot-starter");
    var springTest = Built.jar("java/spring-test/target", "spring-boot-test");
    var today =
        run(
            JAVA,
            "-cp",
            System.getProperty("java.class.path")
                + ":%s:%s:%s"
                    .formatted(
                        springTest, starter, Files.readString(starter.resolveSibling("libraries"))),
            SCRIPTS.resolve("PublicApi.java").toString(),
            Built.jar("java/client/target", "client-core").toString(),
            Built.jar("java/embedded/target", "embedded").toString(),
            Built.jar("java/junit/target", "junit").toString(),
            Built.jar("java/testing/target", "testing").toString(),
            springTest.toString(),
            starter.toString());
    var released = Releases.data(Releases.last()).resolve("public-api.txt");
    var missing = new ArrayList<>(Files.readAllLines(released));
    assertThat(missing).isNotEmpty();
    missing.removeAll(today.lines().toList());
    assertThat(missing)
        .as(
            "removed or changed since %s, each with its upgrade step in the changelog",
            Releases.last())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("client.ClusterLoad$Row: components ["),
            line -> assertThat(line).startsWith("client.ClusterLoad$Row: new("),
            line -> assertThat(line).isEqualTo("client.Groups: void deleteByForce(String)"),
            line -> assertThat(line).startsWith("spring.QuorateProperties: components ["),
            line -> assertThat(line).startsWith("spring.QuorateProperties: new("));
  }
}
