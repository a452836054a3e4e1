package io.quorate.system.tls;

import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The files that kubeadm generates for one machine of a control plane.
///
/// kubeadm refuses loopback, so it is given an address for documentation. Its command lines are
/// used with three changes only: that address, the ports, and the root of the paths.
final class Kubeadm {
  static final String VERSION = "1.34.3";

  private final Path root;
  private final String name;
  private final String nominal;
  private final String host;
  private final int clientPort = FreePorts.next();
  private final int peerPort = FreePorts.next();
  private final int metricsPort = FreePorts.next();

  /// @param programs the directory of kubeadm
  /// @param first the machines before this one, whose CA for etcd it shares
  Kubeadm(Path programs, Path directory, List<Kubeadm> first)
      throws IOException, InterruptedException {
    int number = first.size() + 1;
    name = "n" + number;
    nominal = "192.0.2." + number;
    host = "127.0.0." + (10 + number);
    root = directory.resolve("root-" + name);
    Files.createDirectories(file("pki/etcd"));
    Files.writeString(root.resolve("config.yaml"), config());
    var phases =
        List.of("certs all", "etcd local", "control-plane apiserver", "kubeconfig super-admin");
    if (!first.isEmpty()) {
      for (var ca : List.of("pki/etcd/ca.crt", "pki/etcd/ca.key")) {
        Files.copy(first.getFirst().file(ca), file(ca));
      }
      phases = List.of("certs etcd-server", "certs etcd-peer", "etcd local");
    }
    for (var phase : phases) {
      // The namespaces allow its chroot without root, and keep it off the network.
      var command =
          new ArrayList<>(
              List.of(
                  "unshare",
                  "-rn",
                  programs.resolve("kubeadm").toString(),
                  "--rootfs=" + root,
                  "init",
                  "phase"));
      command.addAll(List.of(phase.split(" ", -1)));
      command.add("--config=/config.yaml");
      Cluster.run(command).success();
    }
  }

  private String config() {
    return """
    apiVersion: kubeadm.k8s.io/v1beta4
    kind: InitConfiguration
    localAPIEndpoint: {advertiseAddress: %s}
    nodeRegistration: {name: %s, criSocket: "unix:///none"}
    ---
    apiVersion: kubeadm.k8s.io/v1beta4
    kind: ClusterConfiguration
    kubernetesVersion: v%s
    etcd:
      local: {serverCertSANs: [%s], peerCertSANs: [%s]}
    """
        .formatted(nominal, name, VERSION, host, host);
  }

  /// A file below `/etc/kubernetes`.
  Path file(String path) {
    return root.resolve("etc/kubernetes").resolve(path);
  }

  Path data() {
    return root.resolve("var/lib/etcd");
  }

  String name() {
    return name;
  }

  String clientUrl() {
    return "https://%s:%s".formatted(host, clientPort);
  }

  String peerUrl() {
    return "https://%s:%s".formatted(host, peerPort);
  }

  int metricsPort() {
    return metricsPort;
  }

  /// The options with which `quorate` or `etcdctl` calls this machine.
  List<String> clientOptions() {
    return List.of(
        "--endpoints=" + clientUrl(),
        "--cacert=" + file("pki/etcd/ca.crt"),
        "--cert=" + file("pki/etcd/healthcheck-client.crt"),
        "--key=" + file("pki/etcd/healthcheck-client.key"));
  }

  /// The command that restores a cluster of this machine alone.
  List<String> restore(String snapshot, String... more) {
    var command =
        Cluster.quorate(
            "snapshot",
            "restore",
            snapshot,
            "--name=" + name,
            "--data-dir=" + data(),
            "--initial-cluster=%s=%s".formatted(name, peerUrl()),
            "--initial-advertise-peer-urls=" + peerUrl());
    command.addAll(List.of(more));
    return command;
  }

  /// The flags in the manifest of a static pod, such as `etcd`.
  String[] flags(String pod, String... more) throws IOException {
    var flags = new ArrayList<String>();
    for (var line : Files.readAllLines(file("manifests/" + pod + ".yaml"))) {
      if (line.strip().startsWith("- --")) {
        flags.add(
            line.strip()
                .substring(2)
                .replace("//" + nominal, "//" + host)
                .replaceAll(":2379\\b", ":" + clientPort)
                .replaceAll(":2380\\b", ":" + peerPort)
                .replaceAll(":2381\\b", ":" + metricsPort)
                .replace("=/", "=" + root + "/"));
      }
    }
    for (var flag : more) {
      flags.removeIf(each -> each.startsWith(flag.substring(0, flag.indexOf('=') + 1)));
      flags.add(flag);
    }
    return flags.toArray(String[]::new);
  }
}
