package io.quorate.system.kubernetes;

import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Stands in for the kubelet and for DNS: runs each pod of a [ControlPlane], and keeps the names of
/// Services in `/etc/hosts`.
///
/// It must run on a [io.quorate.system.PrivateNetwork], where no other program sees its mounts.
final class Kubelet {
  static final Duration INTERVAL = Duration.ofMillis(500);

  /// The file keeps its length, so that no lookup finds it empty.
  private static final int HOSTS_BYTES = 4096;

  private final ControlPlane api;
  private final Path directory;
  private final Volumes volumes;
  private final Image image;
  private final Map<String, Pod> pods = new ConcurrentHashMap<>();
  private final Map<String, String> machines = new ConcurrentHashMap<>();
  private int lastNumber = 10;

  Kubelet(ControlPlane api, Path directory) throws IOException, InterruptedException {
    this.api = api;
    this.directory = directory;
    volumes = new Volumes(api, directory.resolve("volumes"));
    image = new Image(directory.resolve("image"));
    replaceInEtc("hosts", "127.0.0.1 localhost\n");
    replaceInEtc("nsswitch.conf", "hosts: files\n");
  }

  private void replaceInEtc(String name, String text) throws IOException, InterruptedException {
    var file = Files.writeString(directory.resolve(name), text);
    Cluster.run(List.of("mount", "--bind", file.toString(), "/etc/" + name)).success();
  }

  void start() {
    Thread.ofPlatform().daemon().start(this::run);
  }

  /// Stands in for the scheduler: the pod with this name gets a machine before it starts.
  void schedule(String pod, String machine) {
    machines.put(pod, machine);
  }

  Pod pod(String name) {
    return pods.values().stream()
        .filter(pod -> pod.resource().name().equals(name))
        .findAny()
        .orElseThrow(() -> new AssertionError("there is no pod " + name));
  }

  private void run() {
    try {
      while (true) {
        followPods();
        publishNames();
        Thread.sleep(INTERVAL);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Deleted pods end first, because their successors use the same volumes.
  private void followPods() throws IOException, InterruptedException {
    var all = api.list("pods");
    var wanted = all.stream().filter(each -> !isEnding(each)).toList();
    for (var pod : List.copyOf(pods.values())) {
      var uid = pod.resource().uid();
      if (wanted.stream().noneMatch(each -> each.uid().equals(uid))) {
        pod.stop();
        pods.remove(uid);
      }
    }
    for (var resource : all) {
      var machine = machines.get(resource.name());
      if (isEnding(resource)) {
        api.confirmDeletion(resource);
      } else if (machine != null && !resource.has("spec.nodeName")) {
        api.bind(resource, machine);
      } else if (!pods.containsKey(resource.uid())) {
        lastNumber++;
        var log = directory.resolve("%s.%s.log".formatted(resource.name(), lastNumber));
        var pod = new Pod(resource, lastNumber, volumes, image, log);
        pods.put(resource.uid(), pod);
        pod.start();
      }
    }
  }

  /// A pod without a machine vanishes at once when it is deleted.
  private static boolean isEnding(Resource pod) {
    return pod.has("spec.nodeName") && pod.has("metadata.deletionTimestamp");
  }

  private void publishNames() throws IOException, InterruptedException {
    var hosts = new StringBuilder("127.0.0.1 localhost\n");
    for (var service : api.list("services")) {
      var name = "%s.%s.svc.cluster.local".formatted(service.name(), ControlPlane.NAMESPACE);
      for (var pod : pods.values()) {
        if (!isEndpoint(pod, service)) {
          continue;
        }
        if (!service.text("spec.clusterIP").equals("None")) {
          hosts.append("%s %s\n".formatted(pod.address(), name));
        } else if (pod.resource().text("spec.subdomain").equals(service.name())) {
          var host = pod.resource().text("spec.hostname");
          hosts.append("%s %s.%s\n".formatted(pod.address(), host, name));
        }
      }
    }
    hosts.repeat('\n', HOSTS_BYTES - hosts.length());
    Files.writeString(directory.resolve("hosts"), hosts, WRITE);
  }

  private static boolean isEndpoint(Pod pod, Resource service) {
    var labels = pod.resource().map("metadata.labels").entrySet();
    return labels.containsAll(service.map("spec.selector").entrySet())
        && (pod.isReady() || service.has("spec.publishNotReadyAddresses"));
  }
}
