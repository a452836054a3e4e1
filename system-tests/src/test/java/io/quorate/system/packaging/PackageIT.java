package io.quorate.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.Version;
import io.quorate.server.disk.Directories;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Follow;
import io.quorate.system.Suite;
import io.quorate.system.sources.Markdown;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the result of `mvn package -Pdist` in an environment that has only a JDK 25.
class PackageIT {
  private static final Path PLACE = Path.of("target", "it", "package").toAbsolutePath();
  private static final Path HOME = PLACE.resolve(Built.PACKAGE);

  @BeforeAll
  static void unpack() throws Exception {
    Directories.delete(PLACE);
    Files.createDirectories(PLACE);
    var ran = Cluster.run(List.of("tar", "-xzf", Built.ARCHIVE.toString(), "-C", PLACE.toString()));
    assertThat(ran.exit()).as(ran.err()).isZero();
  }

  /// The launcher with only the JDK on PATH and an otherwise empty environment.
  private static ProcessBuilder launch(Map<String, String> more, String... arguments) {
    return launch(HOME, more, arguments);
  }

  private static ProcessBuilder launch(Path home, Map<String, String> more, String... arguments) {
    var command = new ArrayList<>(List.of(home.resolve("bin/quorate").toString()));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().put("PATH", Path.of(System.getProperty("java.home"), "bin").toString());
    builder.environment().putAll(more);
    return builder;
  }

  private static Ran run(String... arguments) throws Exception {
    return Cluster.run(launch(Map.of(), arguments));
  }

  private static List<String> server(String name, int port) throws IOException {
    var client = "http://127.0.0.1:" + port;
    var peer = "http://127.0.0.1:" + FreePorts.next();
    return List.of(
        "server",
        "--data-dir=" + PLACE.resolve(name),
        "--listen-client-urls=" + client,
        "--advertise-client-urls=" + client,
        "--listen-peer-urls=" + peer,
        "--initial-advertise-peer-urls=" + peer,
        "--initial-cluster=default=" + peer);
  }

  /// Starts a server and runs a put and a get.
  ///
  /// @return the server's output
  private static List<String> serve(String name, Map<String, String> environment) throws Exception {
    int port = FreePorts.next();
    var builder = launch(environment, server(name, port).toArray(String[]::new));
    try (var server = new Follow(builder)) {
      server.await("ready to serve client requests");
      var endpoint = "--endpoints=127.0.0.1:" + port;
      assertThat(run("put", "greeting", "hello", endpoint).out()).isEqualTo("OK, revision 2");
      assertThat(run("get", "greeting", endpoint).out()).isEqualTo("hello");
      assertThat(server.terminate()).isZero();
      return server.lines();
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void packageHasOnlyRuntimeFiles() {
    assertThat(
            List.of(
                "README.md",
                "LICENSE",
                "CHANGELOG.md",
                "packaging/Dockerfile",
                "packaging/quorate-backup-verify.timer"))
        .allMatch(each -> Files.exists(HOME.resolve(each)));
    assertThat(HOME.resolve("packaging/quorate-backup.service"))
        .content()
        .contains("quorate backup run");
    assertThat(HOME.resolve("packaging/quorate.service"))
        .content()
        .contains("ExecStart=", "RestartPreventExitStatus=2");
    assertThat(HOME.resolve("lib/server.aot")).as("trained").exists();
    assertThat(HOME.resolve("lib/.built")).doesNotExist();
  }

  private static Path inRepository(String artifact, String ending) {
    var name = "%s-%s%s".formatted(artifact, Version.QUORATE, ending);
    return HOME.resolve("repository/io/quorate", artifact, Version.QUORATE, name);
  }

  /// `OutsideProjectsIT` and `SpringStarterIT` build projects with the package's Maven repository.
  @Test
  void repositoryHasTheArtifactsForApplications() {
    assertThat(inRepository("quorate", ".pom")).exists();
    for (var artifact :
        List.of(
            "client", "embedded", "testing", "junit", "spring-boot-starter", "spring-boot-test")) {
      for (var ending : List.of(".pom", ".pom.sha1", ".jar", ".jar.sha1")) {
        assertThat(inRepository("quorate-" + artifact, ending)).isNotEmptyFile();
      }
    }
    assertThat(inRepository("quorate-client", ".jar")).hasSameBinaryContentAs(Built.CLIENT_JAR);
    assertThat(inRepository("quorate-client", "-sources.jar")).exists();
    assertThat(inRepository("quorate-embedded", ".pom")).content().doesNotContain("quorate-server");
    assertThat(inRepository("quorate-server", ".jar")).as("inside the embedded jar").doesNotExist();
  }

  @Test
  @Tag(Suite.DOOR)
  void archiveIsUsed() throws Exception {
    var log = PLACE.resolve("aot.log");
    var printed = serve("data", Map.of("QUORATE_JAVA_OPTS", "-Xlog:class+load:file=" + log));
    assertThat(printed).noneMatch(line -> line.contains("[aot]") || line.contains("WARNING"));
    var loaded = Files.readAllLines(log);
    var ours =
        loaded.stream().filter(line -> line.contains(" io.quorate.server.Server source:")).toList();
    assertThat(ours).hasSize(1).allMatch(line -> line.contains("shared objects file"));
  }

  @Test
  void runsInADirectoryWithASpace() throws Exception {
    var above = Files.createDirectories(PLACE.resolve("a b"));
    var home = above.resolve(HOME.getFileName());
    var ran = Cluster.run(List.of("cp", "-r", HOME.toString(), home.toString()));
    assertThat(ran.exit()).as(ran.err()).isZero();
    for (var command : List.of("put", "server", "sim", "compare")) {
      var options = Map.of("QUORATE_JAVA_OPTS", "-Xmx300m  -Dany=*");
      var help = Cluster.run(launch(home, options, command, "--help"));
      assertThat(help.exit()).as(help.err()).isZero();
      assertThat(help.err()).isEmpty();
      assertThat(help.out()).contains("Usage: quorate " + command);
    }
  }

  @Test
  void variableOverridesTheOptionsOfANode() throws Exception {
    var options = Map.of("QUORATE_JAVA_OPTS", "-XX:+PrintFlagsFinal -XX:MaxHeapFreeRatio=80");
    assertThat(Cluster.run(launch(options, "server", "--version")).out())
        .containsPattern(" GCTimeRatio += 1 ")
        .containsPattern(" MaxHeapFreeRatio += 80 ");
  }

  @Test
  void quickCompilerIsAChoiceOnlyForNodes() throws Exception {
    assertThat(flagsWithCompiler("quick", "server")).containsPattern(" TieredStopAtLevel += 1 ");
    assertThat(flagsWithCompiler(" Quick\r", "server")).containsPattern(" TieredStopAtLevel += 1 ");
    assertThat(flagsWithCompiler("optimizing", "server"))
        .containsPattern(" TieredStopAtLevel += 4 ");
    assertThat(flagsWithCompiler("", "server")).containsPattern(" TieredStopAtLevel += 4 ");
    assertThat(flagsWithCompiler("quick", "snapshot")).containsPattern(" TieredStopAtLevel += 4 ");
    assertThat(Cluster.run(launch(Map.of("QUORATE_COMPILER", "fast"), "server", "--help")).err())
        .contains("set it to optimizing or quick");
  }

  private String flagsWithCompiler(String compiler, String command) throws Exception {
    var options = Map.of("QUORATE_COMPILER", compiler, "QUORATE_JAVA_OPTS", "-XX:+PrintFlagsFinal");
    return Cluster.run(launch(options, command, "--help")).out();
  }

  @Test
  void archiveIsMappedAtARandomAddress() throws Exception {
    var options = Map.of("QUORATE_JAVA_OPTS", "-XX:+PrintFlagsFinal");
    assertThat(Cluster.run(launch(options, "server", "--version")).out())
        .containsPattern(" ArchiveRelocationMode += 1 ");
  }

  /// When `CDPATH` is set, a shell's `cd` prints the directory, which must not confuse the
  /// launcher.
  @Test
  void relativePathWorksWithCdpath() throws Exception {
    var builder = launch(Path.of(""), Map.of("CDPATH", "."), "--version");
    var ran = Cluster.run(builder.directory(HOME.toFile()));
    assertThat(ran.exit()).as(ran.err()).isZero();
  }

  /// The native libraries are files of the package, so the temporary directory need not exist.
  @Test
  void unpacksNothing() throws Exception {
    var printed = serve("no-tmp", Map.of("QUORATE_JAVA_OPTS", "-Djava.io.tmpdir=/proc/none"));
    assertThat(printed)
        .filteredOn(line -> !line.contains("slow call")) // the host may be busy
        .noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
  }

  /// With many cores, the JVM has several threads for each compiler.
  @Test
  void requestsGoBeforeTheOptimizingCompiler() throws Exception {
    var command = server("priority", FreePorts.next()).toArray(String[]::new);
    var manyCores = Map.of("QUORATE_JAVA_OPTS", "-XX:ActiveProcessorCount=16");
    try (var server = new Follow(launch(manyCores, command))) {
      server.await("ready to serve client requests");
      int normal = niceness(server.pid(), "quorate").getFirst();
      assertThat(niceness(server.pid(), "C1 ")).isNotEmpty().containsOnly(normal);
      assertThat(niceness(server.pid(), "C2 ")).hasSize(8).containsOnly(Math.min(normal + 10, 19));
    }
  }

  /// @return the niceness of each thread whose name starts with the prefix
  private static List<Integer> niceness(long pid, String prefix) throws Exception {
    var threads = Cluster.run(List.of("sh", "-c", "cat /proc/%d/task/*/stat".formatted(pid)));
    return threads
        .out()
        .lines()
        .filter(stat -> stat.contains("(" + prefix))
        .map(stat -> stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16])
        .map(Integer::valueOf)
        .toList();
  }

  /// The log says that the server warmed up, but has no lines from the temporary nodes of the
  /// warm-up.
  @Test
  void warmsUpBeforeServing() throws Exception {
    var printed = serve("warm", Map.of("QUORATE_WARM_UP", "1s"));
    assertThat(printed).filteredOn(line -> line.contains("warmed up with")).hasSize(1);
    assertThat(printed).noneMatch(line -> line.matches(".*warm[01].*"));
    assertThat(printed).filteredOn(line -> line.contains("ready to serve")).hasSize(1);
    assertThat(PLACE.resolve("warm/warm-up")).doesNotExist();
  }

  @Test
  void archiveOfAnotherJvmIsIgnored() throws Exception {
    var archive = HOME.resolve("lib/server.aot");
    var whole = PLACE.resolve("server.aot.whole");
    Files.move(archive, whole);
    Files.copy(whole, archive);
    try {
      nameAnotherJvm(archive);
      var log = PLACE.resolve("other.log");
      var printed = serve("other", Map.of("QUORATE_JAVA_OPTS", "-Xlog:class+load:file=" + log));
      assertThat(printed).allMatch(line -> line.contains(" INFO ") || line.contains(" WARN "));
      assertThat(Files.readString(log))
          .contains("io.quorate.server.Server source: file:")
          .doesNotContain("shared objects file (top)");
    } finally {
      Files.delete(archive);
      Files.move(whole, archive);
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void anotherJdkBuildRecordsAnArchiveOfItsOwn() throws Exception {
    var log = PLACE.resolve("other-build.log");
    var environment = javaOfVersion("25.0.999", "-Xlog:class+load:file=" + log);

    Cluster.run(launch(environment, "version")).success();
    Cluster.run(launch(environment, "version")).success();

    assertThat(HOME.resolve("lib/help.jsa")).exists();
    assertThat(Files.readString(log))
        .contains("io.quorate.cli.Main source: shared objects file (top)");
  }

  /// No command has a cache for this JDK build, and none can record an archive.
  @ParameterizedTest
  @ValueSource(strings = {"version", "put", "sim", "lab", "compare", "server"})
  void readOnlyPackageRunsWithAnotherJdkBuild(String command) throws Exception {
    var line =
        new ProcessBuilder(
            "unshare",
            "--map-root-user",
            "--mount",
            "sh",
            "-c",
            "mount --bind -o ro \"$0\" \"$0\" && exec \"$0/bin/quorate\" \"$1\" --help",
            HOME.toString(),
            command);
    line.environment().putAll(javaOfVersion("25.0.998-" + command, ""));

    assertThat(Cluster.run(line).success()).contains("Usage").doesNotContain("shared archive");
  }

  @Test
  void pathWithAColonIsRefused() throws Exception {
    var lib = Files.createDirectories(PLACE.resolve("a:b"));

    var ran = Cluster.run(launch(Map.of("QUORATE_LIB", lib.toString()), "version"));

    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.err()).contains("without a colon");
  }

  @Test
  void jarsOfQuorateAreShippedAsBuilt() throws IOException {
    var built = Built.ROOT.resolve("cli/target/lib");
    var names = new ArrayList<Path>();
    try (var jars = Files.newDirectoryStream(built, "quorate-*.jar")) {
      jars.forEach(jar -> names.add(jar.getFileName()));
    }
    assertThat(names).isNotEmpty();
    for (var name : names) {
      assertThat(HOME.resolve("lib").resolve(name)).hasSameBinaryContentAs(built.resolve(name));
    }
  }

  /// The JDK of this test, with a `release` file that names another version.
  private static Map<String, String> javaOfVersion(String version, String options)
      throws IOException {
    var real = Path.of(System.getProperty("java.home"));
    var home = Files.createDirectories(PLACE.resolve("java-" + version));
    Files.createSymbolicLink(home.resolve("bin"), real.resolve("bin"));
    Files.writeString(
        home.resolve("release"),
        Files.readString(real.resolve("release"))
            .replaceAll("(?m)^JAVA_VERSION=.*", "JAVA_VERSION=\"%s\"".formatted(version)));
    return Map.of("QUORATE_JDK", home.toString(), "QUORATE_JAVA_OPTS", options);
  }

  @Test
  void newerJavaRunsANodeWithPlainOptions() throws Exception {
    var log = PLACE.resolve("plain.log");
    var printed = serve("plain", javaOfVersion("26-ea", "-Xlog:arguments:file=" + log));

    assertThat(printed).noneMatch(line -> line.contains("WARNING"));
    assertThat(
            Pattern.compile("-XX:\\S+")
                .matcher(Files.readString(log))
                .results()
                .map(MatchResult::group))
        .containsExactly("-XX:+ExitOnOutOfMemoryError", "-XX:+UseG1GC");
  }

  @ParameterizedTest
  @CsvSource({
    "server, -XX:ActiveProcessorCount=1, G1",
    "dev, -Xmx256m, G1",
    "server, -XX:+UseSerialGC, Serial",
    "server, -XX:-UseSerialGC -XX:+UseParallelGC, Parallel",
    "get, -XX:ActiveProcessorCount=16, Serial"
  })
  void onlyNodesGetG1UnlessAnotherCollectorIsChosen(String command, String options, String name)
      throws Exception {
    var environment = Map.of("QUORATE_JAVA_OPTS", options + " -Xlog:gc:stderr");

    assertThat(Cluster.run(launch(environment, command, "--help")).err()).contains("Using " + name);
  }

  @Test
  void olderJavaIsPassedOver() throws Exception {
    var environment = javaOfVersion("21.0.4", "-XX:+PrintFlagsFinal");
    assertThat(Cluster.run(launch(environment, "server", "--version")).out())
        .containsPattern(" GCTimeRatio += 1 ");
  }

  /// The archive's header names the JVM that wrote it.
  private static void nameAnotherJvm(Path archive) throws IOException {
    try (var file = new RandomAccessFile(archive.toFile(), "rw")) {
      var head = new byte[4096];
      file.readFully(head);
      int at = new String(head, StandardCharsets.ISO_8859_1).indexOf("OpenJDK 64-Bit Server VM");
      assertThat(at).as("the JVM's name in the head").isPositive();
      file.seek(at);
      file.write("ElseJDK".getBytes(StandardCharsets.US_ASCII));
    }
  }

  @Test
  @Tag(Suite.MANUAL)
  void linksOfTheDocumentsHaveTargets() throws IOException {
    assertThat(Markdown.pages(HOME)).hasSizeGreaterThan(30);
    assertThat(Markdown.deadLinks(HOME)).isEmpty();
  }

  /// `DocumentedCommandsTest` checks the subcommands and options of the documented commands.
  @Test
  @Tag(Suite.MANUAL)
  void commandsOfTheDocumentsFitThePackage() throws IOException {
    assertThat(HOME.resolve("README.md"))
        .content()
        .contains("bin/quorate dev", "You need Linux and Java 25.", "This package has")
        .doesNotContain("mvn ", "](../");
    assertThat(HOME.resolve("packaging/Dockerfile")).content().doesNotContain("cli/target");
    var ofACheckout =
        Pattern.compile(
            "(?m)(^|`)(\\./quorate |mvn |packaging/install|examples/run|bench/run|\\.ci/)");
    for (var page : Markdown.pages(HOME)) {
      var text = Files.readString(page);
      if (!page.endsWith("CHANGELOG.md") && ofACheckout.matcher(text).find()) {
        assertThat(text).as("%s", page).containsPattern("\n> .* a checkout of the sources");
      }
      if (!page.endsWith("CHANGELOG.md") && !page.endsWith("CONTRIBUTING.md")) {
        assertThat(text).as("%s", page).doesNotContain("./quorate ");
      }
    }
  }
}
