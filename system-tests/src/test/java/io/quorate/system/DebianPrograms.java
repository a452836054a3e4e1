package io.quorate.system;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds a program on PATH, or unpacks its Debian package into `target/`, which needs no root.
public final class DebianPrograms {
  private static final Path UNPACKED = Path.of("target", "debian").toAbsolutePath();

  private DebianPrograms() {}

  public static synchronized Path find(String program, String debianPackage) {
    var found = Tools.onPath(program).orElseGet(() -> unpackOnce(program, debianPackage));
    if (found != null) {
      return found;
    }
    throw Tools.missing(program, "install " + debianPackage);
  }

  /// Tests run in two processes. Neither may start a program that the other is still writing.
  private static @Nullable Path unpackOnce(String program, String debianPackage) {
    try (var file =
            FileChannel.open(Files.createDirectories(UNPACKED).resolve("lock"), CREATE, WRITE);
        var _ = file.lock()) {
      return unpacked(program).orElseGet(() -> unpack(program, debianPackage));
    } catch (IOException e) {
      return null;
    }
  }

  private static Optional<Path> unpacked(String program) {
    return Optional.of(UNPACKED.resolve("usr/bin").resolve(program)).filter(Files::isExecutable);
  }

  private static @Nullable Path unpack(String program, String debianPackage) {
    try {
      if (!run(List.of("apt-get", "-q", "download", debianPackage))) {
        return null;
      }
      var archives = new ArrayList<Path>();
      try (var files = Files.newDirectoryStream(UNPACKED, debianPackage + "_*.deb")) {
        files.forEach(archives::add);
      }
      for (var archive : archives) {
        if (!run(List.of("dpkg-deb", "-x", archive.toString(), UNPACKED.toString()))) {
          return null;
        }
      }
      return unpacked(program).orElse(null);
    } catch (IOException e) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private static boolean run(List<String> command) throws IOException, InterruptedException {
    var process =
        new ProcessBuilder(command)
            .directory(UNPACKED.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    return process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
  }
}
