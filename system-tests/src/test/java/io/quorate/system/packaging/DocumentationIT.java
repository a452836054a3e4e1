package io.quorate.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compiles the Java examples of the documentation as Java 17 and runs them in their order, with
/// the client's jar as the only library.
@Tag(Suite.MANUAL)
class DocumentationIT {
  private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");
  private static final Path DOCS = Path.of("..", "docs");
  private static final Path WORK = Path.of("target", "it", "documentation").toAbsolutePath();
  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern PROGRAM = Pattern.compile("public (?:class|record) (\\w+)");
  private static final String DEFAULT_ADDRESS = "127.0.0.1:2379";
  private static final List<String> PAGES =
      List.of(
          "guides/java-client.md",
          "reference/consistency.md",
          "guides/locks.md",
          "guides/groups.md",
          "guides/transactions.md");

  private static List<String> examples(String page) throws IOException {
    return EXAMPLE
        .matcher(Files.readString(DOCS.resolve(page)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  /// Wraps an example that is not a whole program in a class with a `main` method.
  private static String framed(String example, String name, String address) {
    return """
    import io.quorate.client.*;
    import java.time.Duration;
    import java.util.*;
    import java.util.concurrent.TimeUnit;

    public class %s {
      public static void main(String[] arguments) throws Exception {
        try (var quorate = QuorateClient.connect("%s")) {
          %s
        }
      }
    }
    """
        .formatted(name, address, example);
  }

  /// Writes the source file of an example.
  ///
  /// @return the name of its class
  private static String write(String example, int number, String address) throws IOException {
    var program = PROGRAM.matcher(example);
    boolean isProgram = program.find();
    var name = isProgram ? program.group(1) : "Example" + number;
    var source =
        isProgram ? example.replace(DEFAULT_ADDRESS, address) : framed(example, name, address);
    Files.writeString(WORK.resolve(name + ".java"), source);
    return name;
  }

  private static String out(Object... command) throws Exception {
    var words = new ArrayList<String>();
    for (var word : command) {
      words.add(word.toString());
    }
    var ran = Cluster.run(new ProcessBuilder(words).directory(WORK.toFile()));
    assertThat(ran.exit()).as("%s%n%s", words, ran.err()).isZero();
    return ran.out();
  }

  @BeforeAll
  static void createDirectory() throws IOException {
    Directories.delete(WORK);
    Files.createDirectories(WORK);
  }

  /// The JUnit test is only compiled. `OutsideProjectsIT` runs it.
  @Test
  void embeddingExamplesWork() throws Exception {
    var path = WORK + ":" + Built.embeddedClassPath();
    var withJunit = path + ":" + System.getProperty("java.class.path");
    var examples = examples("guides/embedding.md");
    assertThat(examples).isNotEmpty();
    for (var example : examples) {
      var name = write(example, 0, DEFAULT_ADDRESS);
      out(JDK.resolve("javac"), "--release", "17", "-cp", withJunit, name + ".java");
      if (example.contains("void main(")) {
        out(JDK.resolve("java"), "-XX:TieredStopAtLevel=1", "-cp", path, name);
      }
    }
  }

  /// The simulator's jar gets no library but the client's.
  @Test
  void machineExamplesWork() throws Exception {
    var simulator = Built.jar("java/testing/target", "testing") + ":" + Built.CLIENT_JAR;
    var path = WORK + ":" + Built.embeddedClassPath();
    var compile = new ArrayList<Object>(List.of(JDK.resolve("javac"), "--release", "17", "-cp"));
    compile.add(path + ":" + simulator + ":" + System.getProperty("java.class.path"));
    var examples = new ArrayList<>(examples("guides/machines.md"));
    examples.add(
        "public class Run { public static void main(String[] all) { new"
            + " CounterTest().survivesFaults(); } }");
    for (var example : examples) {
      compile.add(write(example, 0, DEFAULT_ADDRESS) + ".java");
    }
    out(compile.toArray());
    var node = LocalMember.onFreePorts(1);
    var visits =
        new ArrayList<Object>(
            List.of(JDK.resolve("java"), "-XX:TieredStopAtLevel=1", "-cp", path, "Visits"));
    visits.addAll(node.getFirst().flags(node, "visits", WORK.resolve("visits")));

    assertThat(out(visits.toArray())).isEqualTo("1 1 1");
    assertThat(out(visits.toArray())).isEqualTo("2 2 2");
    assertThat(
            out(
                    JDK.resolve("java"),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    WORK + ":" + simulator,
                    "Run")
                .lines())
        .hasSize(5)
        .allMatch(line -> line.matches("counter: seed . passes .*"));
  }

  @Test
  void javaExamplesWork() throws Exception {
    var jar = Built.CLIENT_JAR.toString();
    var printed = new ArrayList<String>();
    try (var cluster = EmbeddedCluster.start()) {
      var programs = new LinkedHashSet<String>();
      for (var page : PAGES) {
        for (var example : examples(page)) {
          var name = write(example, programs.size(), cluster.addresses().getFirst());
          assertThat(programs.add(name)).as("%s of %s is the only such class", name, page).isTrue();
        }
      }
      var compile = new ArrayList<Object>(List.of(JDK.resolve("javac"), "--release", "17"));
      compile.addAll(List.of("-cp", jar, "-d", WORK));
      programs.forEach(name -> compile.add(WORK.resolve(name + ".java")));
      out(compile.toArray());
      for (var name : programs) {
        printed.add(
            out(JDK.resolve("java"), "-XX:TieredStopAtLevel=1", "-cp", WORK + ":" + jar, name));
      }
    }
    assertThat(printed)
        .hasSizeGreaterThan(6)
        .contains("hello", "created")
        .anyMatch(each -> each.startsWith("blue since revision"));
  }
}
