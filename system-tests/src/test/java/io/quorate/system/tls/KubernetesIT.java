package io.quorate.system.tls;

import static io.quorate.system.tls.ApiServer.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.local.NodeProcess;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Programs;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// kube-apiserver moves from etcd to Quorate, with kubeadm's certificates and command lines.
@Tag(Programs.TAG)
class KubernetesIT {
  private static final String FACTS =
      "--output=jsonpath={.metadata.uid} {.metadata.resourceVersion} {.data}";

  private final Path directory = Path.of("target", "it", "kubernetes").toAbsolutePath();
  private final List<Kubeadm> machines = new ArrayList<>();
  private final NodeProcess etcd = new NodeProcess(directory.resolve("etcd.log"));
  private final NodeProcess watch = new NodeProcess(directory.resolve("watch.log"));
  private @Nullable ApiServer running;

  @AfterEach
  void stop() {
    List.of(watch, etcd).forEach(NodeProcess::kill);
    if (running != null) {
      running.close();
    }
  }

  @Test
  @Timeout(1_800)
  void objectsMoveFromEtcdAndSurviveTheLossOfTheLeader() throws Exception {
    var programs = ApiServer.programs();
    try (var cluster = Cluster.of(3, "kubernetes")) {
      while (machines.size() < cluster.size()) {
        machines.add(new Kubeadm(programs, directory, machines));
      }
      var first = machines.getFirst();
      var api = new ApiServer(programs, first, directory);
      running = api;
      etcd.start(List.of(EtcdTools.etcd().toString()), List.of(first.flags("etcd")));
      api.start(first.clientUrl());
      api.kubectl("create", "configmap", "before", "--from-literal=color=blue");
      var before = api.kubectl("get", "configmap", "before", FACTS);

      api.close();
      moveToQuorate(cluster);
      api.start(machines.stream().map(Kubeadm::clientUrl).collect(Collectors.joining(",")));
      assertThat(api.kubectl("get", "configmap", "before", FACTS)).isEqualTo(before);
      watch.start(api.command("get", "configmap", "--watch", "--output=name"), List.of());

      join(cluster, 2);
      join(cluster, 3);
      api.kubectl("create", "configmap", "grown");
      cluster.kill(leader());
      eventually(() -> api.kubectl("label", "--overwrite", "configmap", "before", "survived=yes"));
      api.kubectl("create", "configmap", "after");
      assertThat(api.kubectl("get", "configmap", "--selector=survived=yes", "--output=name"))
          .isEqualTo("configmap/before");
      eventually(() -> assertThat(watch.log()).contains("configmap/grown", "configmap/after"));
    }
  }

  private void moveToQuorate(Cluster cluster) throws Exception {
    var first = machines.getFirst();
    var snapshot = directory.resolve("etcd.db").toString();
    etcdctl(first, "snapshot", "save", snapshot);
    etcd.kill();
    Files.move(first.data(), directory.resolve("data-of-etcd"));
    Cluster.run(first.restore(snapshot, "--bump-revision=0")).success();
    cluster.startWith(1, first.flags("etcd"));
    cluster.awaitReady(1);
    for (var probe : List.of("livez", "readyz")) {
      var url = URI.create("http://127.0.0.1:%s/%s".formatted(first.metricsPort(), probe));
      try (var page = url.toURL().openStream()) {
        assertThat(page).asString(UTF_8).contains("ok");
      }
    }
  }

  /// As `kubeadm join` does: adds a learner, starts it, and promotes it.
  private void join(Cluster cluster, int node) throws Exception {
    var first = machines.getFirst();
    var joiner = machines.get(node - 1);
    var added =
        etcdctl(
            first, "member", "add", joiner.name(), "--learner", "--peer-urls=" + joiner.peerUrl());
    var members =
        machines.stream().limit(node).map(each -> each.name() + "=" + each.peerUrl()).toList();
    cluster.startWith(
        node,
        joiner.flags(
            "etcd",
            "--initial-cluster=" + String.join(",", members),
            "--initial-cluster-state=existing"));
    cluster.awaitReady(node);
    eventually(() -> etcdctl(first, "member", "promote", added.split(" +", -1)[1]));
    eventually(() -> assertThat(status(joiner)[5]).as("is a learner").isEqualTo("false"));
  }

  private int leader() throws Exception {
    for (int node = 1; node <= machines.size(); node++) {
      if (status(machines.get(node - 1))[4].equals("true")) {
        return node;
      }
    }
    throw new AssertionError("there is no leader");
  }

  private String[] status(Kubeadm machine) throws Exception {
    return etcdctl(machine, "endpoint", "status").split(", ", -1);
  }

  private String etcdctl(Kubeadm at, String... arguments) throws Exception {
    var first = machines.getFirst();
    var command = EtcdTools.etcdctl(at.clientUrl(), arguments);
    command.command().add("--cacert=" + first.file("pki/etcd/ca.crt"));
    command.command().add("--cert=" + first.file("pki/etcd/healthcheck-client.crt"));
    command.command().add("--key=" + first.file("pki/etcd/healthcheck-client.key"));
    return Cluster.run(command).success();
  }
}
