package io.quorate.system.tls;

import static io.quorate.system.tls.ApiServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.local.NodeProcess;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Follow;
import io.quorate.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Follows the steps for kubeadm in `docs/guides/move-a-running-etcd.md` under a real
/// kube-apiserver, which is not restarted.
@Tag(Programs.TAG)
class KubernetesMoveIT {

  private static String withPort(Kubeadm machine, int port) {
    return machine.clientUrl().replaceFirst("\\d+$", String.valueOf(port));
  }

  private static String initialCluster(List<Kubeadm> machines, IntFunction<String> peerUrl) {
    return IntStream.rangeClosed(1, machines.size())
        .mapToObj(number -> machines.get(number - 1).name() + "=" + peerUrl.apply(number))
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  /// etcd's flags, with other ports and another directory.
  private static String[] flagsOfNode(List<Kubeadm> machines, int number, Cluster cluster)
      throws IOException {
    var machine = machines.get(number - 1);
    var old =
        Stream.of(machine.flags("etcd"))
            .filter(flag -> flag.startsWith("--listen-client-urls="))
            .findFirst()
            .orElseThrow();
    IntFunction<String> peerUrl = each -> withPort(machines.get(each - 1), cluster.peerPort(each));
    return machine.flags(
        "etcd",
        "--data-dir=" + cluster.data(number),
        "--listen-client-urls=" + withPort(machine, cluster.clientPort(number)),
        "--advertise-client-urls=" + withPort(machine, cluster.clientPort(number)),
        old.replace("--listen-", "--take-over-"),
        "--listen-peer-urls=" + peerUrl.apply(number),
        "--initial-advertise-peer-urls=" + peerUrl.apply(number),
        initialCluster(machines, peerUrl),
        "--listen-metrics-urls=http://127.0.0.1:" + FreePorts.next());
  }

  private static List<String> quorate(Kubeadm machine, Cluster cluster, String... arguments) {
    var command = Cluster.quorate(arguments);
    command.addAll(machine.clientOptions());
    command.replaceAll(word ->
        word.startsWith("--endpoints=")
            ? word.replaceFirst("\\d+$", String.valueOf(cluster.clientPort(1)))
            : word);
    return command;
  }

  @Test
  @Timeout(1_800)
  void watchOfKubernetesMissesNoEvent() throws Exception {
    var programs = ApiServer.programs();
    try (var cluster = Cluster.of(3, "kubernetes-move")) {
      var directory = cluster.data(1).getParent();
      var machines = new ArrayList<Kubeadm>();
      while (machines.size() < cluster.size()) {
        machines.add(new Kubeadm(programs, directory, machines));
      }
      var machine = machines.getFirst();
      var from = machines.stream().map(Kubeadm::clientUrl).collect(Collectors.joining(","));
      var members = new ArrayList<NodeProcess>();
      try (var api = new ApiServer(programs, machine, directory)) {
        var founders = initialCluster(machines, number -> machines.get(number - 1).peerUrl());
        for (var each : machines) {
          members.add(new NodeProcess(directory.resolve("etcd-" + each.name() + ".log")));
          members
              .getLast()
              .start(List.of(EtcdTools.etcd().toString()), List.of(each.flags("etcd", founders)));
        }
        // As in kubeadm's manifest, the API server calls only the member on its own machine.
        api.start(machine.clientUrl().replaceFirst("//[^:]+", "//127.0.0.1"));
        for (int number = 1; number <= cluster.size(); number++) {
          cluster.startWith(number, flagsOfNode(machines, number, cluster));
        }
        for (int number = 1; number <= cluster.size(); number++) {
          cluster.awaitReady(number);
        }
        var created = new AtomicInteger();
        var isOver = new AtomicBoolean();
        var load = new FutureTask<>(() -> createUntil(isOver, api, created));
        try (var watch = new Follow(api.command("get", "configmap", "--watch", "--output=name"));
            var follow =
                new Follow(quorate(machine, cluster, "move", "follow", "--from=" + from))) {
          new Thread(load).start();
          follow.await("follows etcd");
          assertThat(
                  Cluster.run(quorate(machine, cluster, "move", "cut-over", "--dry-run")).success())
              .contains("the member n3", "the certificates fit", "both sides refuse clients")
              .doesNotContain("warning");

          Cluster.run(
                  quorate(
                      machine,
                      cluster,
                      "move",
                      "cut-over",
                      members.stream()
                          .map(member -> String.valueOf(member.process().pid()))
                          .collect(Collectors.joining(" ", "--stop=kill -9 ", ""))))
              .success();

          int before = created.get();
          eventually(() -> assertThat(created.get()).isGreaterThan(before + 10));
          isOver.set(true);
          load.get();
          var all = api.kubectl("get", "configmap", "--output=name").lines().toList();
          eventually(() -> assertThat(watch.lines()).containsExactlyInAnyOrderElementsOf(all));
          assertThat(Files.readString(directory.resolve("apiserver.log")))
              .doesNotContain("reinitializing", "Terminating all watchers");
        } finally {
          isOver.set(true);
        }
      } finally {
        members.forEach(NodeProcess::kill);
      }
    }
  }

  /// Creates ConfigMaps until the test is over, and counts the successes. A creation may fail while
  /// the cut-over pauses the writes.
  private static int createUntil(AtomicBoolean isOver, ApiServer api, AtomicInteger created)
      throws Exception {
    for (int number = 0; !isOver.get(); number++) {
      if (Cluster.run(api.command("create", "configmap", "map-" + number)).exit() == 0) {
        created.incrementAndGet();
      }
    }
    return created.get();
  }

  @Test
  @Timeout(1_800)
  void eventsGoToTheGroupOfTheirUrl() throws Exception {
    var programs = ApiServer.programs();
    try (var cluster = Cluster.of(1, "kubernetes-events")) {
      var directory = cluster.data(1).getParent();
      var machine = new Kubeadm(programs, directory, List.of());
      var own = machine.clientUrl().replaceFirst("\\d+$", String.valueOf(cluster.clientPort(1)));
      var events = machine.clientUrl().replaceFirst("\\d+$", String.valueOf(FreePorts.next()));
      var urls = "-client-urls=%s,%s/events".formatted(own, events);
      cluster.startWith(1, machine.flags("etcd", "--listen" + urls, "--advertise" + urls));
      cluster.awaitReady(1);
      Cluster.run(quorate(machine, cluster, "group", "create", "events")).success();
      var event =
          Files.writeString(
              directory.resolve("event.yaml"),
              "{apiVersion: v1, kind: Event, metadata: {name: moved}, involvedObject: {namespace:"
                  + " default}}");

      try (var api = new ApiServer(programs, machine, directory)) {
        api.start(own, "--etcd-servers-overrides=/events#" + events);
        api.kubectl("create", "--filename=" + event);
        assertThat(api.kubectl("get", "events", "--output=name")).contains("moved");
      }

      assertThat(
              Cluster.run(
                      quorate(
                          machine,
                          cluster,
                          "get",
                          "--prefix",
                          "/registry/",
                          "--keys-only",
                          "--group=events"))
                  .success())
          .contains("/registry/events/default/moved")
          .doesNotContain("namespaces");
      assertThat(
              Cluster.run(quorate(machine, cluster, "get", "--prefix", "/registry/", "--keys-only"))
                  .success())
          .contains("namespaces")
          .doesNotContain("/events/");
    }
  }
}
