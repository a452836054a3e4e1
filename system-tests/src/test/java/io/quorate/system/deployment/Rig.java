package io.quorate.system.deployment;

import io.quorate.server.config.Version;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Programs;
import io.quorate.system.Releases;
import io.quorate.system.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The Kubernetes and the systemd of `compat/kubernetes/rig`. All tests of a process share them.
final class Rig {
  private static final String SCRIPT = Built.ROOT.resolve("compat/kubernetes/rig").toString();

  private static boolean isUp;

  private Rig() {}

  /// The command line of the script.
  static List<String> line(String... arguments) {
    var line = new ArrayList<>(List.of("env", "--chdir=" + Built.ROOT, SCRIPT));
    line.addAll(List.of(arguments));
    return line;
  }

  static Ran run(String... arguments) throws IOException, InterruptedException {
    return Cluster.run(new ProcessBuilder(line(arguments)), Programs.INSTALL_TIME);
  }

  /// Starts the rig with the images of the last release and of this build, unless it is up.
  static synchronized void start() throws IOException, InterruptedException {
    if (isUp || run("run", "true").exit() == 0) {
      isUp = true;
      return;
    }
    for (var program : List.of("mmdebstrap", "micromamba")) {
      if (Tools.onPath(program).isEmpty()) {
        throw Tools.missing(program, "install it, and run the tests as root");
      }
    }
    run("build").success();
    var released = packageOfLastRelease();
    run("down").success(); // after a run that was killed
    Runtime.getRuntime().addShutdownHook(new Thread(Rig::stop));
    run("up").success();
    run("image", released.toString()).success();
    run("image", packageIn(Built.ROOT, Version.QUORATE).toString()).success();
    isUp = true;
  }

  private static Path packageIn(Path checkout, String version) {
    return checkout.resolve("cli/target/quorate-%s.tar.gz".formatted(version));
  }

  private static Path packageOfLastRelease() throws IOException, InterruptedException {
    var checkout = Releases.build(Releases.last());
    var file = packageIn(checkout, Releases.last());
    if (Files.notExists(file)) {
      var build =
          new ProcessBuilder("mvn", "-B", "-q", "-Prun,dist", "-pl=packaging", "-am", "package");
      build.environment().put("JAVA_HOME", System.getProperty("java.home"));
      Cluster.run(build.directory(checkout.toFile()), Programs.INSTALL_TIME).success();
    }
    return file;
  }

  private static void stop() {
    try {
      run("down").success();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("the rig is still up: run compat/kubernetes/rig down", e);
    }
  }
}
