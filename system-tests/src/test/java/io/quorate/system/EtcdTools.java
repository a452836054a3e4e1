package io.quorate.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The real etcd programs. With Go, the server is the release that `compat/etcd` names. Otherwise,
/// and for `etcdctl`, Debian's version is used, from PATH or unpacked into `target/` without root.
public final class EtcdTools {
  private static final Path SERVER = Path.of("..", "compat", "etcd", "find").toAbsolutePath();

  private static final Duration BUILD_TIME = Duration.ofMinutes(15);
  private static final Pattern VERSION = Pattern.compile("etcd Version: 3\\.(\\d+)");

  private static @Nullable Path etcd;

  private static final Path UNPACKED = Path.of("target", "etcd").toAbsolutePath();

  private EtcdTools() {}

  public static Path etcdctl() {
    return find("etcdctl", "etcd-client");
  }

  /// The command line of `etcdctl`.
  public static ProcessBuilder etcdctl(String endpoints, String... arguments) {
    var command = new ArrayList<>(List.of(etcdctl().toString(), "--endpoints=" + endpoints));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command);
    builder.environment().put("ETCDCTL_API", "3");
    return builder;
  }

  public static synchronized Path etcd() {
    if (etcd == null) {
      etcd = built().orElseGet(EtcdTools::etcdOfDebian);
    }
    return etcd;
  }

  /// Debian 12 has 3.4.
  public static Path etcdOfDebian() {
    return find("etcd", "etcd-server");
  }

  private static Optional<Path> built() {
    try {
      var found = Cluster.run(new ProcessBuilder(SERVER.toString()), BUILD_TIME);
      return found.exit() == 0 ? Optional.of(Path.of(found.out())) : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /// Whether the server is at least 3.MINOR. Differences of older versions are not compared.
  public static boolean isAtLeast(int minor) {
    try {
      var version = Cluster.run(List.of(etcd().toString(), "--version")).out();
      var matcher = VERSION.matcher(version);
      if (!matcher.find()) {
        throw new IllegalStateException("no version of etcd: " + version);
      }
      return Integer.parseInt(matcher.group(1)) >= minor;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static synchronized Path find(String program, String debianPackage) {
    var found =
        Tools.onPath(program)
            .or(() -> unpacked(program))
            .orElseGet(() -> unpack(program, debianPackage));
    if (found != null) {
      return found;
    }
    throw Tools.missing(program, "install " + debianPackage);
  }

  private static Optional<Path> unpacked(String program) {
    return Optional.of(UNPACKED.resolve("usr/bin").resolve(program)).filter(Files::isExecutable);
  }

  private static @Nullable Path unpack(String program, String debianPackage) {
    try {
      Files.createDirectories(UNPACKED);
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
