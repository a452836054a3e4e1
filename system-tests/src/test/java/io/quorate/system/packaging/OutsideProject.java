package io.quorate.system.packaging;

import io.quorate.server.disk.Directories;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A Maven project outside the checkout. It gets Quorate from the repository in the `tar.gz`, and
/// has a local repository of its own.
///
/// @param java the home directory of the JDK that builds and runs it
record OutsideProject(Path directory, Path java) {
  private static final Path REPOSITORY = Programs.CACHE.resolve("maven");
  private static final Path UNPACKED = Path.of("target", "it", "repository").toAbsolutePath();
  private static final Pattern BLOCK = Pattern.compile("```\\w+\n(.*?)```", Pattern.DOTALL);
  private static final Duration BUILD_TIME = Duration.ofMinutes(15);

  /// Unpacks the repository of the `tar.gz`, and removes Quorate from the local repository.
  static void unpackQuorate() throws Exception {
    Directories.delete(REPOSITORY.resolve("io/quorate"));
    Directories.delete(UNPACKED);
    Files.createDirectories(UNPACKED);
    var member = Built.PACKAGE + "/repository";
    Cluster.run(List.of("tar", "-xzf", Built.ARCHIVE.toString(), "-C", UNPACKED.toString(), member))
        .success();
  }

  /// Copies that repository into the local one, for a project that names no repository.
  static void installQuorate() throws Exception {
    Directories.delete(REPOSITORY.resolve("io/quorate"));
    Files.createDirectories(REPOSITORY);
    Cluster.run(
            List.of(
                "cp",
                "-r",
                UNPACKED.resolve(Built.PACKAGE, "repository/io").toString(),
                REPOSITORY.toString()))
        .success();
  }

  /// The first block of code on a page of the documents that contains a text.
  static String block(String page, String text) throws IOException {
    return BLOCK
        .matcher(Files.readString(Built.ROOT.resolve("docs", page)))
        .results()
        .map(match -> match.group(1))
        .filter(code -> code.contains(text))
        .findFirst()
        .orElseThrow(() -> new AssertionError("%s has no code with %s".formatted(page, text)));
  }

  /// The lines of `docs/operations/packaging.md` that name the package's repository, with its place
  /// here.
  private static String repositoryLines() throws IOException {
    return block("operations/packaging.md", "<repositories>").replace("/opt/", UNPACKED + "/");
  }

  /// @param version such as 17
  static OutsideProject onJava(int version, Path directory) throws Exception {
    var java =
        version == Runtime.version().feature()
            ? Path.of(System.getProperty("java.home"))
            : Programs.fromCondaForge("openjdk=" + version).resolveSibling("lib/jvm");
    return new OutsideProject(directory, java);
  }

  /// @param coordinates such as `org.junit.jupiter:junit-jupiter:6.1.3`; the version is optional
  static String dependency(String coordinates) {
    var parts = coordinates.split(":", -1);
    return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s</dependency>\n"
        .formatted(
            parts[0], parts[1], parts.length > 2 ? "<version>" + parts[2] + "</version>" : "");
  }

  /// @param springBoot the version of its BOM, or empty for none
  void writePom(String springBoot, String dependencies) throws IOException {
    var bom =
        dependency("org.springframework.boot:spring-boot-dependencies:" + springBoot)
            .replace("</version>", "</version><type>pom</type><scope>import</scope>");
    write(
        "pom.xml",
        """
        <project>
          <modelVersion>4.0.0</modelVersion>
          <groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
          <properties><maven.compiler.release>17</maven.compiler.release></properties>
          %s
          <dependencyManagement><dependencies>%s</dependencies></dependencyManagement>
          <dependencies>%s</dependencies>
          <build><plugins>
            <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
            <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
            <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
          </plugins></build>
        </project>
        """
            .formatted(repositoryLines(), springBoot.isEmpty() ? "" : bom, dependencies));
  }

  void write(String file, String text) throws IOException {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.writeString(directory.resolve(file), text);
  }

  /// Maven itself runs on the JDK of this test, which has this machine's settings for downloads.
  /// The project's JDK compiles, and runs the tests.
  ///
  /// @return its output
  String maven(String... arguments) throws Exception {
    var command = new ArrayList<>(List.of("mvn", "-B", "-ntp", "-Dmaven.repo.local=" + REPOSITORY));
    command.add("-Dmaven.compiler.fork=true");
    command.add("-Dmaven.compiler.executable=" + java.resolve("bin/javac"));
    command.add("-Djvm=" + java.resolve("bin/java"));
    command.addAll(List.of(arguments));
    return run(command);
  }

  /// Compiles the project for [#runMain].
  ///
  /// @return the class path of its dependencies
  String compile() throws Exception {
    maven("compile", "dependency:build-classpath", "-Dmdep.outputFile=target/classpath");
    return classPath();
  }

  private String classPath() throws IOException {
    return Files.readString(directory.resolve("target/classpath"));
  }

  /// @return its output
  String runMain(String type) throws Exception {
    var program = java.resolve("bin/java").toString();
    return run(List.of(program, "-cp", "target/classes:" + classPath(), type));
  }

  private String run(List<String> command) throws Exception {
    var builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return Cluster.run(builder, BUILD_TIME).success();
  }
}
