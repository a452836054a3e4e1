package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/// A program of `compat/zookeeper`, in a process of its own.
final class OutsideProgram implements AutoCloseable {
  static final Path HOME = Built.ROOT.resolve("compat/zookeeper");

  private static final String ANSWER = "answer: ";
  private static final Duration PROGRAM_TIME = PATIENCE.multipliedBy(5);

  private final Process process;
  private final Path log;
  private int answers;

  /// @param name that of its profile
  /// @param directory for its log and its data
  /// @param options of its JVM
  OutsideProgram(String name, String zooKeeper, Path directory, String... options)
      throws Exception {
    var data = Files.createDirectories(directory.resolve(name));
    var command = command(name, options);
    command.addAll(List.of(zooKeeper, data.toString()));
    log = Files.createTempFile(directory, name + "-", ".log");
    process =
        new ProcessBuilder(command)
            .directory(data.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /// Builds a program, and returns its command line without arguments.
  static List<String> command(String name, String... options) throws Exception {
    var build =
        new ProcessBuilder(
            "mvn", "-B", "-ntp", "-q", "-P" + name, "compile", "dependency:build-classpath");
    build.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Cluster.run(build.directory(HOME.toFile()), Programs.INSTALL_TIME).success();
    var target = HOME.resolve("target").resolve(name);
    var java = Programs.fromCondaForge("openjdk=17").resolveSibling("lib/jvm/bin/java");
    var command =
        new ArrayList<>(
            List.of(java.toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx2g"));
    for (var opened : List.of("java.nio", "sun.nio.ch", "java.lang", "jdk.internal.misc")) {
      command.add("--add-opens=java.base/" + opened + "=ALL-UNNAMED");
    }
    command.addAll(List.of(options));
    command.addAll(
        List.of(
            "-cp",
            target.resolve("classes") + ":" + Files.readString(target.resolve("classpath")),
            "io.quorate.compat.%s.Main".formatted(name)));
    return command;
  }

  /// Sends a line, and waits for the answer.
  String ask(String command) throws IOException {
    process.getOutputStream().write((command + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
    Awaitility.await(command)
        .atMost(PROGRAM_TIME)
        .until(() -> !process.isAlive() || answers().size() > answers);
    assertThat(process.isAlive()).as("the program runs; see %s", log).isTrue();
    return answers().get(answers++);
  }

  private List<String> answers() throws IOException {
    return new String(Files.readAllBytes(log), UTF_8)
        .lines()
        .filter(line -> line.startsWith(ANSWER))
        .map(line -> line.substring(ANSWER.length()))
        .toList();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
