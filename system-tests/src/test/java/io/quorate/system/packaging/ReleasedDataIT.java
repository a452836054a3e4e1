package io.quorate.system.packaging;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Follow;
import io.quorate.system.Node;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import io.quorate.system.backup.RecordedArchive;
import io.quorate.system.zookeeper.RecordedLogins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that this build opens data of released versions and runs programs compiled against their
/// client. `compat/released/write` created the files.
@Tag(Suite.VARIANTS)
class ReleasedDataIT {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final Path SCRIPTS = Path.of("../compat/released").toAbsolutePath();

  /// The files of all releases.
  private static List<Path> allFiles(String ending) throws IOException {
    try (var files = Files.walk(Releases.DATA)) {
      var found = files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
      assertThat(found).isNotEmpty();
      return found;
    }
  }

  /// The files of all releases in a full run. Otherwise only the file of the release that has
  /// introduced this kind of data, because its format is the oldest.
  private static List<Path> files(String ending) throws IOException {
    return Suite.isFull() ? allFiles(ending) : allFiles(ending).subList(0, 1);
  }

  /// A file of each release, for each of the release's [protocols][Releases#protocolsOf].
  private static Stream<Path> filesByProtocol(String ending) {
    return Releases.COMMITS.keySet().stream()
        .flatMap(version ->
            Releases.protocolsOf(version).stream()
                .map(protocol -> Releases.data(version).resolve(protocol + ending)));
  }

  static Stream<Path> dataDirectories() throws IOException {
    return Suite.isFull()
        ? Stream.concat(allFiles("-TERM.tar.gz").stream(), allFiles("-KILL.tar.gz").stream())
        : filesByProtocol("-1-KILL.tar.gz");
  }

  static Stream<Path> snapshots() throws IOException {
    return Suite.isFull() ? allFiles(".snapshot.gz").stream() : filesByProtocol(".snapshot.gz");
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

  private static Path unpack(Path archive) throws Exception {
    var name = versionOf(archive) + "-" + archive.getFileName();
    var directory = Path.of("target", "it", "released", name).toAbsolutePath();
    Directories.delete(directory);
    Files.createDirectories(directory);
    run("tar", "-xzf", archive.toString(), "-C", directory.toString());
    return directory;
  }

  /// Starts nodes on recorded data, with the addresses of the script that wrote them.
  ///
  /// @return their endpoints
  private static List<String> start(Cluster cluster, Path directory) throws IOException {
    var endpoints = launch(cluster, directory);
    IntStream.rangeClosed(1, cluster.size()).forEach(cluster::awaitReady);
    return endpoints;
  }

  /// The same without waiting for them.
  private static List<String> launch(Cluster cluster, Path directory) throws IOException {
    var net = Files.readString(directory.resolve("net")).strip();
    var members =
        IntStream.rangeClosed(1, cluster.size())
            .mapToObj(node -> new LocalMember("n" + node, "127.86." + net + "." + node, 2379, 2380))
            .toList();
    for (int node = 1; node <= cluster.size(); node++) {
      var flags =
          members.get(node - 1).flags(members, "released-" + net, directory.resolve("n" + node));
      flags.add("--warm-up=0s");
      flags.addAll(cluster.addedFlags(node));
      if (Files.exists(directory.resolve("zone"))) {
        flags.add("--zone=" + Files.readString(directory.resolve("zone")).strip() + node);
      }
      if (Files.exists(directory.resolve("tree"))) {
        flags.add(
            RecordedTree.listenFlag(RecordedTree.addressAt(members.get(node - 1).endpoint())));
      }
      cluster.startWith(node, flags.toArray(String[]::new));
    }
    return members.stream().map(LocalMember::endpoint).toList();
  }

  private static void restore(Cluster cluster, Path snapshot) throws Exception {
    var restore = Cluster.quorate("snapshot", "restore", snapshot.toString());
    cluster.flags(1).stream()
        .filter(flag -> flag.matches("--(name|data-dir|initial-.*)=.*"))
        .forEach(restore::add);
    run(restore.toArray(String[]::new));
    cluster.startAll();
  }

  /// The lost node never publishes the feature level that changes of members need.
  @Test
  void diskThatWasLostBeforeTheUpgradeIsReplaced() throws Exception {
    var directory = unpack(Releases.data("0.2.0").resolve("raft-3-TERM.tar.gz"));
    var expected = Files.readAllLines(directory.resolve("expected"));
    Directories.delete(directory.resolve("n3"));
    try (var cluster = Cluster.of(3, "released/nodes")) {
      var endpoints = launch(cluster, directory);
      cluster.awaitReady(1);
      cluster.awaitReady(2);
      var replace = Cluster.quorate("member", "replace", "n3", "--endpoints=" + endpoints.get(0));
      assertThat(Cluster.run(replace).success()).endsWith("replaced n3");
      cluster.awaitReady(3);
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
  @MethodSource("dataDirectories")
  @Tag(Suite.DOOR)
  void dataDirectoryOpensCompletely(Path archive) throws Exception {
    var directory = unpack(archive);
    var expected = Files.readAllLines(directory.resolve("expected"));
    int size = archive.getFileName().toString().contains("-3-") ? 3 : 1;
    try (var cluster = Cluster.of(size, "released/nodes")) {
      var endpoints = start(cluster, directory);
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
    var directory = unpack(Releases.data("0.3.0").resolve("raft-1-KILL.tar.gz"));
    var expected = new ArrayList<>(strip(Files.readAllLines(directory.resolve("expected"))));
    expected.set(expected.size() - 1, "alarms:");
    try (var cluster = Cluster.of(1, "released/values")) {
      var endpoint = start(cluster, directory).getFirst();
      cluster.awaitLog(1, "the cluster has feature level");
      for (var command : List.of(List.of("alarm", "disarm"), List.of("defrag"))) {
        var line = Cluster.quorate(command.toArray(String[]::new));
        line.add("--endpoints=" + endpoint);
        Cluster.run(line).success();
      }
      cluster.kill(1);
      start(cluster, directory);

      assertThat(directory.resolve("n1/store")).isDirectoryRecursivelyContaining("glob:**.values");
      assertThat(describe(endpoint).lines().toList()).isEqualTo(expected);
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void groupsKeepLocksAndSessionsAndFinishTheirTransactions() throws Exception {
    for (var archive : files("groups-1-prepared.tar.gz")) {
      try (var cluster = Cluster.of(1, "released/groups");
          var client = QuorateClient.connect(start(cluster, unpack(archive))).within(PATIENCE)) {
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
      try (var cluster = Cluster.of(1, "released/restored-groups")) {
        restore(cluster, unpack(archive));
        try (var client = QuorateClient.connect(cluster.endpoint(1))) {
          RecordedGroups.checkGroupsAndLocks(client);
        }
      }
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void erasAndUsersAreKeptAndALargeDeleteIsFinished() throws Exception {
    for (var archive : files("changed-3-deleting.tar.gz")) {
      try (var cluster = Cluster.of(3, "released/changed")) {
        var endpoints = start(cluster, unpack(archive));
        try (var root = RecordedChanges.connect(endpoints, "root")) {
          RecordedChanges.checkLargeDelete(
              root, Releases.since("0.5.0").contains(versionOf(archive)));
          RecordedChanges.checkEras(root);
        }
        cluster.kill(1); // the quorum now needs the successor of the first n3
        RecordedChanges.checkKeysAndRights(endpoints.subList(1, 3));
      }
    }
  }

  @Test
  void backupWithUsersIsRestored() throws Exception {
    for (var archive : files("users-backup.tar.gz")) {
      try (var cluster = Cluster.of(1, "released/restored-users")) {
        restore(cluster, unpack(archive));
        RecordedChanges.checkKeysAndRights(List.of(cluster.endpoint(1)));
      }
    }
  }

  /// The nodes were killed. Each group is read through the drained node, which forwards the calls.
  @Test
  @Tag(Suite.DOOR)
  void placedGroupsKeepValueFilesMachinesAndOwners() throws Exception {
    for (var archive : files("placed-4-killed.tar.gz")) {
      var directory = unpack(archive);
      assertThat(directory).isDirectoryRecursivelyContaining("glob:**.values");
      try (var cluster = Cluster.of(4, "released/placed")) {
        var endpoints = start(cluster, directory);
        RecordedPlacement.checkMap(endpoints);
        RecordedPlacement.checkGroups(endpoints.subList(3, 4));
      }
    }
  }

  @Test
  void backupOfPlacedGroupsIsRestored() throws Exception {
    for (var archive : files("placed-backup.tar.gz")) {
      try (var cluster = Cluster.of(1, "released/restored-placed")) {
        restore(cluster, unpack(archive));
        RecordedPlacement.checkGroups(List.of(cluster.endpoint(1)));
      }
    }
  }

  /// The nodes were killed.
  @Test
  @Tag(Suite.DOOR)
  void treeKeepsItsZnodesAndALongLeaseItsUsedTime() throws Exception {
    for (var archive : files("tree-3-killed.tar.gz")) {
      var directory = unpack(archive);
      try (var cluster = Cluster.of(3, "released/tree")) {
        var endpoints = start(cluster, directory);
        RecordedTree.checkLongLease(endpoints.getFirst());
        var addresses = endpoints.stream().map(RecordedTree::addressAt).toList();
        for (var address : addresses) {
          RecordedTree.checkZnodes(address, directory.resolve("expected"));
        }
        RecordedTree.checkRightsAndSequence(addresses.getFirst());
      }
    }
  }

  @Test
  void backupOfATreeIsRestored() throws Exception {
    for (var archive : files("tree-backup.tar.gz")) {
      var address = "127.0.0.1:" + FreePorts.next();
      try (var cluster =
          Cluster.of(1, "released/restored-tree", RecordedTree.listenFlag(address))) {
        restore(cluster, unpack(archive));
        RecordedTree.checkZnodes(address, archive.resolveSibling("tree-backup.txt"));
        RecordedTree.checkRightsAndSequence(address);
      }
    }
  }

  /// The nodes were killed. The store of `default` on n4 was copied from another node as files.
  @Test
  @Tag(Suite.DOOR)
  void zonesLoginsAndACopiedStoreAreKept(@TempDir Path folder) throws Exception {
    for (var archive : files("zoned-4-copied.tar.gz")) {
      var directory = unpack(archive);
      var logins = new RecordedLogins(folder.resolve(versionOf(archive)));
      try (var cluster = Cluster.of(4, "released/zoned")) {
        logins.flags().forEach(flag -> cluster.addFlag(1, flag));
        var endpoints = start(cluster, directory);
        logins.checkSession(directory.resolve("session"));
        logins.checkAcls();
        RecordedZones.checkKeys(endpoints.getLast());
        RecordedZones.checkZonesSteerTheGroup(endpoints);
      }
    }
  }

  @Test
  void backupWithZonesAndLoginsIsRestored(@TempDir Path folder) throws Exception {
    for (var archive : files("zoned-backup.tar.gz")) {
      var logins = new RecordedLogins(folder.resolve(versionOf(archive)));
      try (var cluster = Cluster.of(1, "released/restored-zoned")) {
        logins.flags().forEach(flag -> cluster.addFlag(1, flag));
        restore(cluster, unpack(archive));
        logins.checkAcls();
        RecordedZones.checkKeys(cluster.endpoint(1));
      }
    }
  }

  /// The node was killed. The moments before and after the upgrade are in the same generation.
  @Test
  @Tag(Suite.DOOR)
  void archiveIsContinuedAndRestored() throws Exception {
    for (var packed : files("archived-1-killed.tar.gz")) {
      var directory = unpack(packed);
      var archive = directory.resolve("archive").toString();
      Cluster.run(Cluster.quorate("backup", "verify", archive)).success();
      try (var cluster = Cluster.of(1, "released/archived")) {
        var login =
            List.of("--endpoints=" + start(cluster, directory).getFirst(), "--user=root:secret");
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
      }
      var moment = directory.resolve("moment");
      Cluster.run(Cluster.quorate("backup", "extract", archive, moment.toString())).success();
      try (var cluster = Cluster.of(1, "released/restored-archive")) {
        restore(cluster, moment);
        RecordedArchive.checkLastMoment(cluster.endpoint(1));
      }
    }
  }

  /// The node, its command `move follow` and etcd were killed.
  @Test
  @Tag(Suite.DOOR)
  void groupContinuesToFollowItsEtcdAndReplacesIt() throws Exception {
    for (var packed : files("following-1-killed.tar.gz")) {
      var directory = unpack(packed);
      var net = Files.readString(directory.resolve("net")).strip();
      var old = new LocalMember("old", "127.86.%s.2".formatted(net), 2379, 2380);
      var line = new ArrayList<>(List.of(EtcdTools.etcdOfDebian().toString()));
      line.addAll(old.flags(List.of(old), "etcd-cluster", directory.resolve("etcd")));
      try (var etcd = new Follow(line);
          var cluster = Cluster.of(1, "released/following")) {
        cluster.addFlag(1, "--take-over-client-urls=" + old.clientUrl());
        var own = List.of("--endpoints=" + launch(cluster, directory).getFirst(), "--timeout=30");
        etcd.await("ready to serve");
        cluster.awaitReady(1);
        Cluster.run(EtcdTools.etcdctl(old.endpoint(), "put", "upgraded", "yes")).success();
        var expected = describe(old.endpoint());
        try (var follow = new Follow(quorate(own, "move", "follow", "--from=" + old.endpoint()))) {
          follow.await("follows etcd");
          assertThat(follow.lines()).noneMatch(each -> each.contains("Copying"));
          Cluster.run(quorate(own, "move", "cut-over", "--stop=kill -9 " + etcd.pid())).success();
        }
        assertThat(comparable(describe(old.endpoint()))).isEqualTo(comparable(expected));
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

  private static String versionOf(Path archive) {
    return archive.getParent().getFileName().toString();
  }

  private static List<String> strip(List<String> lines) {
    return String.join("\n", lines).strip().lines().toList();
  }

  @ParameterizedTest
  @MethodSource("snapshots")
  @Tag(Suite.DOOR)
  void snapshotIsRestoredCompletely(Path packed) throws Exception {
    var protocol = packed.getFileName().toString().replace(".snapshot.gz", "");
    var source = unpack(packed.resolveSibling(protocol + "-3-TERM.tar.gz"));
    var expected = new ArrayList<>(Files.readAllLines(source.resolve("expected")));
    expected.set(expected.size() - 1, "alarms:"); // raised after the snapshot
    var file = source.resolve("snapshot");
    try (var in = new GZIPInputStream(Files.newInputStream(packed))) {
      Files.copy(in, file);
    }
    try (var cluster = Cluster.of(1, "released/restored", "--protocol=" + protocol)) {
      restore(cluster, file);
      assertThat(describe(cluster.endpoint(1)).lines().toList()).isEqualTo(strip(expected));
    }
  }

  /// With the libraries of the package, and with the jar for applications alone.
  @Test
  @Tag(Suite.DOOR)
  void programCompiledAgainstTheReleasedClientRuns() throws Exception {
    try (var cluster = Cluster.of(1, "released/program").startAll()) {
      for (var program : allFiles("client-program.jar")) {
        for (var client : List.of(Built.LIB + "/*", Built.CLIENT_JAR.toString())) {
          assertThat(run(JAVA, "-cp", program + ":" + client, "ClientProgram", cluster.endpoint(1)))
              .contains("all answers are right");
        }
      }
    }
  }

  /// Other packages could differ from those of the application's own libraries.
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
    for (var released : allFiles("public-api.txt")) {
      var missing = new ArrayList<>(Files.readAllLines(released));
      assertThat(missing).isNotEmpty();
      missing.removeAll(today.lines().toList());
      assertThat(missing).as("removed or changed since %s", released).isEmpty();
    }
  }
}
