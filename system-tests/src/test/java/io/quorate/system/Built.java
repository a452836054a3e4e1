package io.quorate.system;

import io.quorate.server.Version;
import java.nio.file.Path;

/// The files that the build of the other modules has created.
public final class Built {
  public static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /// The jars of the `quorate` command: those of the package, unless the last build made none.
  public static final Path LIB =
      ROOT.resolve(
          modified("cli/target/package.made-of") > modified("cli/target/lib/.built")
              ? "cli/target/package/lib"
              : "cli/target/lib");

  /// The client for applications, with its libraries inside.
  public static final Path CLIENT_JAR = jar("client-jar/target", "client");

  /// The name of the `tar.gz`, and of the directory in it.
  public static final String PACKAGE = "quorate-" + Version.QUORATE;

  private Built() {}

  /// @return 0 if the file does not exist
  private static long modified(String file) {
    return ROOT.resolve(file).toFile().lastModified();
  }

  /// @param artifact its name after `quorate-`
  public static Path jar(String directory, String artifact) {
    return ROOT.resolve(directory, "quorate-%s-%s.jar".formatted(artifact, Version.QUORATE));
  }
}
