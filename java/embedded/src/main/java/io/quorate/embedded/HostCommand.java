package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;

/// The command that runs [Host] on an installed Java 25.
final class HostCommand {
  private static final int JAVA_OF_NODES = 25;

  private static final List<String> OPTIONS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:+DisplayVMOutputToStderr",
          "--enable-native-access=ALL-UNNAMED",
          "-Dsun.misc.unsafe.memory.access=allow",
          "-Dstderr.encoding=UTF-8",
          "-Dslf4j.internal.verbosity=WARN",
          "-Dorg.slf4j.simpleLogger.showThreadName=false");

  /// The class name of the child's SLF4J provider. It is a separate string literal, so that the
  /// build rewrites it when it relocates the class.
  private static final String LOG_PROVIDER = "org.slf4j.simple.SimpleServiceProvider";

  /// The environment variables that the child does not inherit. They are meant for the program's
  /// own Java, and may name agents or a debugger's port.
  private static final List<String> OPTIONS_OF_THE_PROGRAM =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private HostCommand() {}

  /// Whether a child process is needed, because this program's Java is too old to run nodes.
  static boolean isNeeded() {
    return Runtime.version().feature() < JAVA_OF_NODES;
  }

  /// Finds an installed Java 25 and the needed jars, and returns the command that runs [Host].
  ///
  /// @throws IllegalStateException if there is no Java 25, or if the jars are not files
  static ProcessBuilder find() throws IOException {
    var jars = new LinkedHashSet<String>();
    for (var type : List.of(Host.class, RocksDB.class, Logger.class)) {
      jars.add(jarOf(type));
    }
    return of(findJava(), String.join(File.pathSeparator, jars));
  }

  /// Returns the command that runs [Host] with the given Java and class path.
  ///
  /// @param java the home directory of a Java 25
  static ProcessBuilder of(Path java, String classPath) {
    var command = new ArrayList<String>();
    command.add(java.resolve("bin/java").toString());
    command.addAll(OPTIONS);
    command.add("-Dslf4j.provider=".concat(LOG_PROVIDER));
    command.add("-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));
    Stream.of(System.getenv().getOrDefault("QUORATE_JAVA_OPTS", "").split("\\s+"))
        .filter(option -> !option.isEmpty())
        .forEach(command::add);
    command.addAll(List.of("-cp", classPath, Host.class.getName()));
    var builder = new ProcessBuilder(command);
    OPTIONS_OF_THE_PROGRAM.forEach(builder.environment()::remove);
    return builder;
  }

  /// Finds an installed Java 25 by running the launcher's script `find-jdk`. If there is none, the
  /// script names the command that installs it on this system.
  static Path findJava() throws IOException {
    String script;
    try (var in = requireNonNull(HostCommand.class.getResourceAsStream("find-jdk"))) {
      script = new String(in.readAllBytes(), UTF_8);
    }
    Process search;
    try {
      search = new ProcessBuilder("/bin/sh", "-c", script, "find-jdk", "run").start();
    } catch (IOException e) {
      throw new IllegalStateException(
          tooOld("The search for it needs /bin/sh. Run the program itself on Java 25."), e);
    }
    var home = new String(search.getInputStream().readAllBytes(), UTF_8).strip();
    var advice = new String(search.getErrorStream().readAllBytes(), UTF_8).strip();
    if (search.onExit().join().exitValue() != 0) {
      throw new IllegalStateException(tooOld(advice));
    }
    return Path.of(home);
  }

  private static String jarOf(Class<?> type) {
    var source = type.getProtectionDomain().getCodeSource();
    var location = source == null ? null : source.getLocation();
    if (location == null || !location.getProtocol().equals("file")) {
      throw new IllegalStateException(
          tooOld(
              ("That process cannot load %s from %s. Run the program on Java 25, or unpack its jar"
                      + " so that each library is a file.")
                  .formatted(type.getName(), location)));
    }
    try {
      return Path.of(location.toURI()).toString();
    } catch (URISyntaxException e) {
      return location.getPath(); // some class loaders do not escape spaces in URLs
    }
  }

  private static String tooOld(String advice) {
    return "This program runs on Java %s, so embedded nodes need a process with Java 25. %s"
        .formatted(Runtime.version().feature(), advice);
  }
}
