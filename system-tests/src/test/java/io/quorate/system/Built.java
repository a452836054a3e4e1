package io.quorate.system;

import io.quorate.server.config.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// The files that the build of the other modules has created.
public final class Built {
  public static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /// The jars of the `quorate` command: those of the package, unless it is missing or outdated.
  public static final Path LIB =
      ROOT.resolve(isPackageCurrent() ? "cli/target/package/lib" : "cli/target/lib");

  /// The client for applications, with its libraries inside.
  public static final Path CLIENT_JAR = jar("java/client-jar/target", "client");

  /// Embedded clusters, with the server and its libraries inside.
  public static final Path EMBEDDED_JAR = jar("java/embedded/target", "embedded");

  /// The name of the `tar.gz`, and of the directory in it.
  public static final String PACKAGE = "quorate-" + Version.QUORATE;

  public static final Path ARCHIVE = ROOT.resolve("cli/target", PACKAGE + ".tar.gz");

  private Built() {}

  /// Whether no jar is newer than the package. The launcher script `quorate` uses the same rule.
  private static boolean isPackageCurrent() {
    long made = ROOT.resolve("cli/target/package.made-of").toFile().lastModified();
    var jars =
        ROOT.resolve("cli/target/lib").toFile().listFiles((_, name) -> name.endsWith(".jar"));
    return jars != null && Stream.of(jars).allMatch(jar -> jar.lastModified() <= made);
  }

  /// The class path of a program that depends on `quorate-embedded`.
  public static String embeddedClassPath() throws IOException {
    return EMBEDDED_JAR + ":" + CLIENT_JAR + ":" + libraries("{rocksdbjni,slf4j-api,jspecify}-*");
  }

  /// The class path of the libraries whose file names match a glob.
  public static String libraries(String glob) throws IOException {
    var path = new StringJoiner(":");
    try (var jars = Files.newDirectoryStream(ROOT.resolve("cli/target/lib"), glob)) {
      jars.forEach(jar -> path.add(jar.toString()));
    }
    return path.toString();
  }

  /// @param artifact its name after `quorate-`
  public static Path jar(String directory, String artifact) {
    return ROOT.resolve(directory, "quorate-%s-%s.jar".formatted(artifact, Version.QUORATE));
  }
}
