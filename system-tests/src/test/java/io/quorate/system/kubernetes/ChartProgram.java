package io.quorate.system.kubernetes;

import io.quorate.server.disk.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;

/// A program that [ChartIT] runs on a private network, with a control plane and a kubelet.
abstract class ChartProgram {
  final Path directory;
  final ControlPlane api;
  final Kubelet kubelet;

  /// @param programs the directory of Kubernetes's programs and of helm
  ChartProgram(String name, Path programs) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
    directory = Path.of("target", "it", name).toAbsolutePath();
    Directories.delete(directory);
    Files.createDirectories(directory);
    api = new ControlPlane(programs, directory);
    kubelet = new Kubelet(api, directory);
    kubelet.start();
  }
}
