package io.quorate.system.tls;

import static io.quorate.test.Patience.PATIENCE;

import io.quorate.server.local.NodeProcess;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/// A kube-apiserver with the files and flags of kubeadm. It can start again after it was closed.
final class ApiServer implements AutoCloseable {
  private final Path programs;
  private final Kubeadm machine;
  private final Path directory;
  private final NodeProcess process;
  private final int port = FreePorts.next();

  /// @param directory gets the log, and the cache of kubectl
  ApiServer(Path programs, Kubeadm machine, Path directory) throws IOException {
    this.programs = programs;
    this.machine = machine;
    this.directory = directory;
    process = new NodeProcess(directory.resolve("apiserver.log"));
  }

  /// Installs the programs of Kubernetes, and returns their directory.
  static Path programs() throws IOException, InterruptedException {
    return Programs.fromCondaForge(
        "kubernetes-server=" + Kubeadm.VERSION, "kubernetes-client=" + Kubeadm.VERSION);
  }

  /// @param more flags that replace those of kubeadm
  void start(String etcdServers, String... more) throws IOException {
    var flags =
        new ArrayList<>(
            List.of(
                "--bind-address=127.0.0.1",
                "--secure-port=" + port,
                "--etcd-servers=" + etcdServers));
    flags.addAll(List.of(more));
    process.start(
        List.of(programs.resolve("kube-apiserver").toString()),
        List.of(machine.flags("kube-apiserver", flags.toArray(String[]::new))));
    eventually(() -> kubectl("get", "--raw=/readyz"));
    eventually(() -> kubectl("get", "namespace", "default"));
  }

  /// The command line of kubectl.
  List<String> command(String... arguments) {
    var command =
        new ArrayList<>(
            List.of(
                programs.resolve("kubectl").toString(),
                "--kubeconfig=" + machine.file("super-admin.conf"),
                "--cache-dir=" + directory.resolve("cache"),
                "--server=https://127.0.0.1:" + port,
                "--tls-server-name=kubernetes"));
    command.addAll(List.of(arguments));
    return command;
  }

  String kubectl(String... arguments) throws IOException, InterruptedException {
    return Cluster.run(command(arguments)).success();
  }

  static void eventually(ThrowingRunnable check) {
    Awaitility.await()
        .atMost(PATIENCE.multipliedBy(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(check);
  }

  @Override
  public void close() {
    process.kill();
  }
}
