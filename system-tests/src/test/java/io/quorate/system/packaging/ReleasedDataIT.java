package io.quorate.system.packaging;

import io.quorate.server.disk.Trees;
import io.quorate.system.Built;
import io.quorate.system.Node;
import io.quorate.system.EtcdTools;
import io.quorate.system.Cluster;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that this build opens data of released versions and runs programs compiled against their
/// client. `compat/released/write` created the files.
@Tag("parallel")
class ReleasedDataIT {
  private static final Path RELEASED =
      Path.of("src/test/resources/released").toAbsolutePath();
  private static final Path SCRIPTS = Path.of("../compat/released").toAbsolutePath();

  private static List<Path> files(String ending) throws IOException {
    try (var files = Files.walk(RELEASED)) {
      var found = files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
      assertThat(found).isNotEmpty();
      return found;
    }
  }

  static Stream<Path> dataDirectories() throws IOException {
    return files(".tar.gz").stream();
  }

  static Stream<Path> snapshots() throws IOException {
    return files(".snapshot.gz").stream();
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
    var name = archive.getParent().getFileName() + "-" + archive.getFileName();
    var directory = Path.of("target", "it", "released", name).toAbsolutePath();
    Trees.delete(directory);
    Files.createDirectories(directory);
    run("tar", "-xzf", archive.toString(), "-C", directory.toString());
    return directory;
  }

  /// The script that wrote the data defines the addresses.
  private static List<String> flags(int net, int size, int node) {
    var members = new ArrayList<String>();
    for (int i = 1; i <= size; i++) {
      members.add("n%d=http://127.86.%d.%d:2380".formatted(i, net, i));
    }
    var client = "http://127.86.%d.%d:2379".formatted(net, node);
    var peer = "http://127.86.%d.%d:2380".formatted(net, node);
    return List.of(
        "--name=n" + node,
        "--listen-client-urls=" + client,
        "--advertise-client-urls=" + client,
        "--listen-peer-urls=" + peer,
        "--initial-advertise-peer-urls=" + peer,
        "--initial-cluster=" + String.join(",", members),
        "--initial-cluster-token=released-" + net,
        "--warm-up=0s");
  }

  @ParameterizedTest
  @MethodSource("dataDirectories")
  void dataDirectoryOpensCompletely(Path archive) throws Exception {
    var directory = unpack(archive);
    var expected = Files.readAllLines(directory.resolve("expected"));
    int net = Integer.parseInt(Files.readString(directory.resolve("net")).strip());
    int size = archive.getFileName().toString().contains("-3-") ? 3 : 1;
    try (var cluster = Cluster.of(size, "released/nodes")) {
      for (int node = 1; node <= size; node++) {
        var flags = new ArrayList<>(flags(net, size, node));
        flags.add("--data-dir=" + directory.resolve("n" + node));
        cluster.startWith(node, flags.toArray(String[]::new));
      }
      for (int node = 1; node <= size; node++) {
        cluster.awaitReady(node);
      }
      for (int node = 1; node <= size; node++) {
        var endpoint = "127.86.%d.%d:2379".formatted(net, node);
        assertThat(describe(endpoint).lines().toList()).isEqualTo(strip(expected));
      }
      try (var node = Node.at("127.86.%d.1:2379".formatted(net))) {
        long revision = node.status().getHeader().getRevision();
        run(
            EtcdTools.etcdctl().toString(),
            "--endpoints=127.86.%d.1:2379".formatted(net),
            "alarm",
            "disarm");
        assertThat(node.put("after", "x")).isEqualTo(revision + 1);
      }
    }
  }

  private static List<String> strip(List<String> lines) {
    return String.join("\n", lines).strip().lines().toList();
  }

  @ParameterizedTest
  @MethodSource("snapshots")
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
      var restore = Cluster.quorate("snapshot", "restore", file.toString());
      cluster.flags(1).stream()
          .filter(flag -> flag.matches("--(name|data-dir|initial-.*)=.*"))
          .forEach(restore::add);
      run(restore.toArray(String[]::new));
      cluster.start(1);
      cluster.awaitReady(1);
      assertThat(describe(cluster.endpoint(1)).lines().toList()).isEqualTo(strip(expected));
    }
  }

  /// With the libraries of the package, and with the jar for applications alone.
  @Test
  void programCompiledAgainstTheReleasedClientRuns() throws Exception {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    try (var cluster = Cluster.of(1, "released/program").startAll()) {
      for (var program : files("client-program.jar")) {
        for (var client : List.of(Built.LIB + "/*", Built.CLIENT_JAR.toString())) {
          assertThat(run(java, "-cp", program + ":" + client, "ClientProgram", cluster.endpoint(1)))
              .contains("all answers are right");
        }
      }
    }
  }

  /// Other packages could differ from those of the application's own libraries.
  @Test
  void clientJarContainsOnlyPackagesOfTheClient() throws Exception {
    try (var jar = new JarFile(Built.CLIENT_JAR.toFile())) {
      assertThat(jar.stream().map(JarEntry::getName).filter(name -> name.endsWith(".class")))
          .hasSizeGreaterThan(1_000)
          .allMatch(name -> name.startsWith("io/quorate/client/"));
    }
  }

  @Test
  void clientKeepsItsPublicTypes() throws Exception {
    var types = run(SCRIPTS.resolve("client-types").toString(), Built.jar("client/target", "client-core").toString());
    var today = types.lines().toList();
    for (var released : files("client-types.txt")) {
      assertThat(today).containsAll(Files.readAllLines(released));
    }
  }
}
