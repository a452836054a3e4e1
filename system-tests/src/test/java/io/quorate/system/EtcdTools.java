package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE_SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The real etcd programs. With Go, the server and `etcdutl` are the release that `compat/etcd`
/// names. Otherwise, and for `etcdctl`, Debian's version is used, from PATH or unpacked into
/// `target/` without root.
public final class EtcdTools {
  private static final Path FIND = Path.of("..", "compat", "etcd", "find").toAbsolutePath();

  private static final String CURRENT = "etcd 3.7";
  private static final String REMEDY = "install Go, which builds it";
  private static final Pattern VERSION = Pattern.compile("etcd Version: 3\\.(\\d+)");

  private static @Nullable Path etcd;

  private EtcdTools() {}

  public static Path etcdctl() {
    return DebianPrograms.find("etcdctl", "etcd-client");
  }

  /// The command line of `etcdctl`.
  public static ProcessBuilder etcdctl(String endpoints, String... arguments) {
    var command = new ArrayList<>(List.of(etcdctl().toString(), "--endpoints=" + endpoints));
    command.add("--dial-timeout=%ss".formatted(PATIENCE_SECONDS));
    command.add("--command-timeout=%ss".formatted(PATIENCE_SECONDS));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command);
    builder.environment().put("ETCDCTL_API", "3");
    return builder;
  }

  public static synchronized Path etcd() {
    if (etcd == null) {
      etcd = built("etcd").orElseGet(EtcdTools::etcdOfDebian);
    }
    return etcd;
  }

  public static synchronized Path etcdutl() {
    return built("etcdutl").orElseThrow(() -> Tools.missing("etcdutl", REMEDY));
  }

  /// The program that lets the model of etcd's robustness tests check a cluster.
  public static synchronized Path judge() {
    return built("judge").orElseThrow(() -> Tools.missing("judge", REMEDY));
  }

  public static synchronized Path etcd35() {
    return built("etcd-3.5").orElseThrow(() -> Tools.missing("etcd 3.5", REMEDY));
  }

  /// Returns Debian's etcd server, which is version 3.4 in Debian 12.
  public static Path etcdOfDebian() {
    return DebianPrograms.find("etcd", "etcd-server");
  }

  private static Optional<Path> built(String program) {
    try {
      var found = Cluster.run(new ProcessBuilder(FIND.toString(), program), Programs.INSTALL_TIME);
      return found.exit() == 0 ? Optional.of(Path.of(found.out())) : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /// Whether the server is at least 3.7. Tests compare less with older versions.
  public static boolean isCurrent() {
    boolean isCurrent = isAtLeast(7);
    if (!isCurrent) {
      Tools.doWithout(CURRENT, REMEDY);
    }
    return isCurrent;
  }

  public static void requireCurrent() {
    if (!isCurrent()) {
      throw Tools.missing(CURRENT, REMEDY);
    }
  }

  private static boolean isAtLeast(int minor) {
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
}
