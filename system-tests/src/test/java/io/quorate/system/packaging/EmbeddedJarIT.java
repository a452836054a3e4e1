package io.quorate.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.server.disk.Directories;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import io.quorate.system.Suite;
import io.quorate.system.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a program with the jar of embedded clusters, and with only the dependencies of that jar.
class EmbeddedJarIT {
  private static final Path JDK = Path.of(System.getProperty("java.home"));
  private static final Path WORK = Path.of("target", "it", "embedded-jar").toAbsolutePath();
  private static final Duration START = Duration.ofMinutes(2);

  /// Uses each library of the server, prints "works", and waits for the end of stdin.
  private static final String PROGRAM =
      """
      import io.quorate.embedded.EmbeddedCluster;
      import java.net.URI;
      import java.nio.file.Path;

      public class Program {
        public static void main(String[] arguments) throws Exception {
          var secure = EmbeddedCluster.builder().rootPassword("a long password")
              .tls(Path.of("certs/ca.crt"), Path.of("certs/n1.crt"), Path.of("certs/n1.key"));
          try (var cluster = secure.start();
              var quorate = cluster.connect().within(java.time.Duration.ofMinutes(1))) {
            quorate.put("greeting", "hello");
            System.out.println("stored " + quorate.get("greeting").orElseThrow().value());
          }
          try (var cluster = EmbeddedCluster.start()) {
            for (var page : new String[] {"metrics", "console/", "console/lib/preact.js"}) {
              var url = URI.create("http://" + cluster.addresses().get(0) + "/" + page).toURL();
              try (var in = url.openStream()) {
                System.out.println(page + " has " + in.readAllBytes().length + " bytes");
              }
            }
            System.out.println("works");
            System.in.read();
          }
        }
      }
      """;

  @BeforeAll
  static void compile() throws Exception {
    Directories.delete(WORK);
    Files.createDirectories(WORK);
    var source = Files.writeString(WORK.resolve("Program.java"), PROGRAM).toString();
    var javac = JDK.resolve("bin/javac").toString();
    Cluster.run(List.of(javac, "--release", "17", "-cp", Built.embeddedClassPath(), source))
        .success();
    Cluster.run(Cluster.quorate("certs", "--node=n1", "--dir=" + WORK.resolve("certs"))).success();
  }

  /// The program logs through Logback, which prints everything by default.
  private static ProcessBuilder program(Path java) throws IOException {
    var path = String.join(":", Built.embeddedClassPath(), Built.libraries("logback-*"), ".");
    var command = java.resolve("bin/java").toString();
    return new ProcessBuilder(command, "-XX:TieredStopAtLevel=1", "-cp", path, "Program")
        .directory(WORK.toFile());
  }

  @Test
  @Tag(Suite.DOOR)
  void jarHasNothingThatAProgramCouldHaveToo() throws IOException {
    try (var jar = new JarFile(Built.EMBEDDED_JAR.toFile())) {
      var names = jar.stream().map(JarEntry::getName).filter(name -> !name.endsWith("/")).toList();
      assertThat(names)
          .filteredOn(name -> !name.startsWith("META-INF/") || name.endsWith(".class"))
          .hasSizeGreaterThan(1_000)
          .filteredOn(
              name -> !name.startsWith("io/quorate/") || name.matches("io/quorate/client/.*"))
          .isEmpty();
      assertThat(names)
          .filteredOn(name -> name.matches("META-INF/(services|native)/.*"))
          .isNotEmpty()
          .allMatch(name -> name.matches(".*/(lib)?io.quorate.embedded.internal.*"));
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void nodesRunInTheProgramOnJava25() throws Exception {
    var printed = Cluster.run(program(JDK), START).success();
    assertThat(printed).contains("stored hello", "works", "BoringSSL").doesNotContain(" ERROR ");
  }

  @Test
  void nodesRunInAChildProcessOnOlderJavaAndEndWithTheProgram() throws Exception {
    var older = olderJavas();
    if (older.isEmpty()) {
      throw Tools.missing("Java 17 to 24", "install one, such as openjdk-17-jre-headless");
    }
    var builder = program(older.getFirst());
    builder.environment().put("QUORATE_JDK", JDK.toString());
    List<ProcessHandle> children;
    try (var program = new Follow(builder)) {
      await()
          .atMost(START)
          .untilAsserted(() -> assertThat(program.lines()).contains("stored hello", "works"));
      program.await("INFO io.quorate.server.");
      children = ProcessHandle.of(program.pid()).orElseThrow().children().toList();
    }
    assertThat(children).hasSize(1);
    // A zombie process has no command.
    await().atMost(START).until(() -> children.getFirst().info().command().isEmpty());
  }

  private static List<Path> olderJavas() throws IOException {
    var found = new ArrayList<Path>();
    var installed = JDK.getParent();
    try (var homes = Files.newDirectoryStream(installed)) {
      for (var home : homes) {
        var release = home.resolve("release");
        if (Files.isReadable(release)
            && Files.readString(release).matches("(?s).*JAVA_VERSION=\"(1[7-9]|2[0-4])\\b.*")) {
          found.add(home);
        }
      }
    }
    return found;
  }
}
