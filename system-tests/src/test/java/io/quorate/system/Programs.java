package io.quorate.system;

import io.quorate.server.disk.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Installs programs for the tests with the tag [#TAG]. Each set of packages is installed once.
///
/// The cache is in the temporary directory, so it survives `mvn clean`. `-Dconsumers.cache=PATH`
/// moves it.
public final class Programs {
  /// The tag of tests that run only in `.ci/release consumers`.
  public static final String TAG = "consumers";

  public static final Duration INSTALL_TIME = Duration.ofMinutes(15);

  /// Where downloads are kept.
  public static final Path CACHE =
      Path.of(
              System.getProperty(
                  "consumers.cache",
                  System.getProperty("java.io.tmpdir")
                      + "/quorate-consumers-"
                      + System.getProperty("user.name")))
          .toAbsolutePath();

  private Programs() {}

  /// @param packages such as `postgresql=18`
  /// @return the directory of their programs
  public static Path fromCondaForge(String... packages) throws IOException, InterruptedException {
    var home = home("conda", packages);
    var create = List.of(tool("micromamba"), "create", "-qy", "-c", "conda-forge", "-p");
    return install(home, List.of(with(with(create, home.toString()), packages)));
  }

  /// @param packages such as `patroni[etcd3]==4.1.5`
  /// @return the directory of their programs
  public static Path fromPyPi(String... packages) throws IOException, InterruptedException {
    var home = home("pypi", packages);
    var pip = List.of(home.resolve("bin/pip").toString(), "install", "--quiet");
    return install(
        home,
        List.of(List.of(tool("python3"), "-m", "venv", home.toString()), with(pip, packages)));
  }

  private static Path home(String source, String... packages) {
    return CACHE.resolve(source + "-" + String.join("-", packages).replaceAll("[^\\w.]+", "-"));
  }

  private static String tool(String program) {
    return Tools.onPath(program)
        .orElseThrow(() -> Tools.missing(program, "install it and put it on PATH"))
        .toString();
  }

  private static List<String> with(List<String> command, String... arguments) {
    var all = new ArrayList<>(command);
    all.addAll(List.of(arguments));
    return all;
  }

  private static synchronized Path install(Path home, List<List<String>> commands)
      throws IOException, InterruptedException {
    Files.createDirectories(CACHE);
    var lockFile = CACHE.resolve(home.getFileName() + ".lock");
    try (var lock =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      lock.lock(); // against other builds; closing the channel releases it
      var complete = home.resolve(".complete");
      if (!Files.exists(complete)) {
        Directories.delete(home);
        for (var command : commands) {
          Cluster.run(new ProcessBuilder(command), INSTALL_TIME).success();
        }
        Files.createFile(complete);
      }
    }
    return home.resolve("bin");
  }
}
