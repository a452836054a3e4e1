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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Follows the steps for kubeadm in `docs/guides/move-from-etcd.md` under a real kube-apiserver,
/// which is not restarted.
@Tag(Programs.TAG)
class KubernetesMoveIT {

  /// etcd's flags, with other ports and another directory.
  private static String[] flagsOfNode(Kubeadm machine, Cluster cluster) throws IOException {
    var host = machine.clientUrl().replaceFirst(":\\d+$", ":");
    var old =
        Stream.of(machine.flags("etcd"))
            .filter(flag -> flag.startsWith("--listen-client-urls="))
            .findFirst()
            .orElseThrow();
    var peerUrl = host + cluster.peerPort(1);
    var flags =
        new ArrayList<>(
            List.of(
                "--data-dir=" + cluster.data(1),
                "--listen-client-urls=" + host + cluster.clientPort(1),
                "--advertise-client-urls=" + host + cluster.clientPort(1),
                old.replace("--listen-", "--take-over-"),
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=%s=%s".formatted(machine.name(), peerUrl),
                "--listen-metrics-urls=http://127.0.0.1:" + FreePorts.next()));

    return machine.flags("etcd", flags.toArray(String[]::new));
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
    try (var cluster = Cluster.of(1, "kubernetes-move")) {
      var directory = cluster.data(1).getParent();
      var machine = new Kubeadm(programs, directory, List.of());
      var etcd = new NodeProcess(directory.resolve("etcd.log"));
      etcd.start(List.of(EtcdTools.etcd().toString()), List.of(machine.flags("etcd")));
      try (var api = new ApiServer(programs, machine, directory)) {
        api.start(machine.clientUrl());
        cluster.startWith(1, flagsOfNode(machine, cluster));
        cluster.awaitReady(1);
        var created = new AtomicInteger();
        var isOver = new AtomicBoolean();
        var load = new FutureTask<>(() -> createUntil(isOver, api, created));
        try (var watch = new Follow(api.command("get", "configmap", "--watch", "--output=name"));
            var follow =
                new Follow(
                    quorate(machine, cluster, "move", "follow", "--from=" + machine.clientUrl()))) {
          new Thread(load).start();
          follow.await("follows etcd");
          assertThat(
                  Cluster.run(quorate(machine, cluster, "move", "cut-over", "--dry-run")).success())
              .contains("the certificates fit")
              .doesNotContain("warning");

          Cluster.run(
                  quorate(
                      machine,
                      cluster,
                      "move",
                      "cut-over",
                      "--stop=kill -9 " + etcd.process().pid()))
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
        etcd.kill();
      }
    }
  }

  /// A creation may fail during the pause.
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
