package io.quorate.system.packaging;

import static io.quorate.system.packaging.OutsideProject.block;
import static io.quorate.system.packaging.OutsideProject.dependency;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.server.local.LocalMember;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Builds Maven projects from the dependencies and the code that the documents show.
@Tag(Programs.TAG)
class OutsideProjectsIT {
  @TempDir Path directory;

  @BeforeAll
  static void unpack() throws Exception {
    OutsideProject.unpackQuorate();
  }

  @Test
  void clientNeedsOnlyItsJarAndJava17() throws Exception {
    var project = OutsideProject.onJava(17, directory);
    project.writePom("", block("guides/java-client.md", ">quorate-client<"));
    try (var cluster = EmbeddedCluster.start()) {
      var source = block("guides/java-client.md", "class Greeting");
      project.write(
          "src/main/java/Greeting.java",
          source.replace("127.0.0.1:2379", cluster.addresses().getFirst()));
      assertThat(project.compile().split(":", -1)).hasSize(1);
      assertThat(project.runMain("Greeting")).isEqualTo("hello");
    }
  }

  /// The project's libraries come first on the class path. They are old ones, or Spring Boot's.
  @ParameterizedTest(name = "Java {0}, Spring Boot {1}")
  @CsvSource({"25, ''", "17, ''", "25, 3.5.7", "25, 4.0.0", "25, 4.1.0", "21, 4.1.0"})
  void embeddedNodesStartBesideOtherLibraries(int java, String springBoot) throws Exception {
    var libraries = new StringBuilder(dependency("io.grpc:grpc-netty:1.50.2"));
    for (var library :
        List.of(
            "io.netty:netty-codec-http2:4.1.79.Final",
            "io.prometheus:prometheus-metrics-core:1.0.0",
            "org.slf4j:slf4j-simple:1.7.36")) {
      libraries.append(
          dependency(springBoot.isEmpty() ? library : library.replaceAll(":[^:]*$", "")));
    }
    libraries.append(dependency("com.google.protobuf:protobuf-java:3.19.6"));
    var project = OutsideProject.onJava(java, directory);
    project.writePom(springBoot, libraries + block("guides/embedding.md", ">quorate-embedded<"));
    project.write(
        "src/main/java/ThreeNodes.java", block("guides/embedding.md", "class ThreeNodes"));
    project.compile();
    assertThat(project.runMain("ThreeNodes")).matches("\\[(127.0.0.1:\\d+(, )?){3}]");
  }

  @ParameterizedTest(name = "Java {0}, JUnit {1}")
  @CsvSource({"17, 5.8.2", "17, 6.1.3", "21, 5.12.2", "25, 5.14.0", "25, 6.1.3"})
  void extensionWorks(int java, String junit) throws Exception {
    var project = OutsideProject.onJava(java, directory);
    project.writePom(
        "",
        block("guides/embedding.md", ">quorate-junit<")
            + dependency("org.junit.jupiter:junit-jupiter:" + junit));
    var test = block("guides/embedding.md", "class OrdersTest");
    project.write("src/test/java/OrdersTest.java", test);
    // A second test class creates a group with the same name as the first.
    project.write("src/test/java/SecondTest.java", test.replace("OrdersTest", "SecondTest"));
    assertThat(project.maven("test")).contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(directory.resolve("target/surefire-reports/TEST-OrdersTest.xml"))
        .content()
        .contains("name=\"java.specification.version\" value=\"%s\"".formatted(java));
  }

  /// On Java 17, the machine simulation cannot run, and must name the Java version that it needs.
  @ParameterizedTest(name = "Java {0}")
  @ValueSource(ints = {17, 25})
  void aClassOfItsOwnIsReplicated(int java) throws Exception {
    var project = OutsideProject.onJava(java, directory);
    project.writePom(
        "",
        block("guides/embedding.md", ">quorate-embedded<")
            + block("guides/embedding.md", ">quorate-junit<")
            + dependency("org.junit.jupiter:junit-jupiter:6.1.3"));
    project.write("src/main/java/Counter.java", block("guides/machines.md", "class Counter "));
    var node = LocalMember.onFreePorts(1);
    var flags =
        String.join("\", \"", node.getFirst().flags(node, "visits", directory.resolve("data")));
    project.write(
        "src/main/java/Visits.java",
        block("guides/machines.md", "class Visits")
            .replace("start(flags)", "start(\"" + flags + "\")"));
    project.write(
        "src/test/java/CounterTest.java", block("guides/machines.md", "class CounterTest"));
    project.compile();

    assertThat(project.runMain("Visits")).isEqualTo("1 1 1");
    assertThat(project.runMain("Visits")).isEqualTo("2 2 2");
    assertThat(project.maven("test", "-Dmaven.test.failure.ignore"))
        .contains(
            java == 17 ? "the simulator needs Java 25" : "Tests run: 1, Failures: 0, Errors: 0")
        .doesNotContain("no check in a second JVM");
  }

  /// Builds and runs a copy of an example outside the checkout, as `examples/README.md` describes.
  @Test
  void copyOfAnExampleBuildsAndRuns() throws Exception {
    OutsideProject.installQuorate();
    var example = Built.ROOT.resolve("examples/bank");
    Cluster.run(List.of("cp", "-r", example + "/src", example + "/pom.xml", directory.toString()))
        .success();
    var project = OutsideProject.onJava(25, directory);
    assertThat(project.maven("clean", "verify")).containsPattern("Tests run: [1-9]");
    assertThat(project.runMain("io.quorate.examples.bank.Main")).isNotEmpty();
  }
}
