package io.quorate.system.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.quorate.server.local.NodeProcess;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the containers of a pod as processes, with an address of its own, and reports its status.
final class Pod {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");
  private static final Pattern LABEL = Pattern.compile("metadata\\.labels\\['(.*)']");

  /// Takes the last part of the address.
  private static final String CONNECT =
      """
      set -e
      ip netns add pod$1
      ip link add pod$1 type veth peer name eth0 netns pod$1
      ip link set pod$1 master bridge0 up
      ip -n pod$1 link set lo up
      ip -n pod$1 addr add 10.0.0.$1/24 dev eth0
      ip -n pod$1 link set eth0 up
      """;

  private final Resource resource;
  private final Resource container;
  private final int number;
  private final ControlPlane api;
  private final Volumes volumes;
  private final Image image;
  private final NodeProcess process;
  private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
  private volatile boolean isReady;

  /// @param number the last part of its address
  Pod(Resource resource, int number, Volumes volumes, Image image, Path log) {
    this.resource = resource;
    this.container = resource.list("spec.containers").getFirst();
    this.number = number;
    this.api = volumes.api();
    this.volumes = volumes;
    this.image = image;
    this.process = new NodeProcess(log);
  }

  Resource resource() {
    return resource;
  }

  String address() {
    return "10.0.0." + number;
  }

  boolean isReady() {
    return isReady;
  }

  void start() throws IOException, InterruptedException {
    Cluster.run(List.of("sh", "-c", CONNECT, "sh", String.valueOf(number))).success();
    thread.start();
  }

  /// Ends the container with SIGTERM, and releases the address.
  void stop() throws IOException, InterruptedException {
    thread.interrupt();
    thread.join();
    if (process.isAlive()) {
      process.process().destroy();
      var grace = Long.parseLong(resource.text("spec.terminationGracePeriodSeconds"));
      if (!process.process().waitFor(Duration.ofSeconds(grace))) {
        throw new AssertionError(resource.name() + " has ignored SIGTERM");
      }
    }
    Cluster.run(List.of("ip", "link", "delete", "pod" + number)).success();
  }

  private void run() {
    try {
      var directories = volumes.of(resource);
      for (var first : resource.list("spec.initContainers")) {
        while (launch(first, directories).waitFor() != 0) {
          Thread.sleep(Kubelet.INTERVAL);
        }
      }
      int exit;
      do {
        exit = watch(launch(container, directories));
        Thread.sleep(Kubelet.INTERVAL);
      } while (resource.text("spec.restartPolicy").equals("Always"));
      report(exit == 0 ? "Succeeded" : "Failed", false);
    } catch (InterruptedException e) {
      // The pod was deleted.
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /// @return the exit code
  private int watch(Process running) throws IOException, InterruptedException {
    report("Running", false);
    boolean hasStarted = false;
    while (!running.waitFor(Kubelet.INTERVAL)) {
      hasStarted = hasStarted || passes("startupProbe");
      boolean passes = hasStarted && passes("readinessProbe");
      if (passes != isReady) {
        report("Running", passes);
      }
    }
    report("Running", false);
    return running.exitValue();
  }

  private void report(String phase, boolean ready) throws IOException, InterruptedException {
    isReady = ready;
    api.setStatus(
        resource,
        """
        {"phase": "%s", "podIP": "%s", "conditions": [{"type": "Ready", "status": "%s"}]}
        """
            .formatted(phase, address(), ready ? "True" : "False"));
  }

  /// @param kind such as `readinessProbe`
  private boolean passes(String kind) {
    if (!container.has(kind)) {
      return true;
    }
    var probe = container.at(kind);
    var port =
        container.list("ports").stream()
            .filter(each -> each.text("name").equals(probe.text("httpGet.port")))
            .findAny()
            .orElseThrow()
            .text("containerPort");
    var url = URI.create("http://%s:%s%s".formatted(address(), port, probe.text("httpGet.path")));
    try {
      var connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(1000 * Integer.parseInt(probe.text("timeoutSeconds")));
      connection.setReadTimeout(connection.getConnectTimeout());
      int status = connection.getResponseCode();
      connection.disconnect();
      return status == 200;
    } catch (IOException e) {
      return false;
    }
  }

  private Process launch(Resource launched, Map<String, Path> directories)
      throws IOException, InterruptedException {
    var variables = new HashMap<String, String>();
    for (var variable : launched.list("env")) {
      variables.put(variable.text("name"), valueOf(variable));
    }
    var mounts = new ArrayList<Image.Mount>();
    for (var mount : launched.list("volumeMounts")) {
      var source = requireNonNull(directories.get(mount.text("name")));
      mounts.add(new Image.Mount(source, mount.text("mountPath"), mount.has("readOnly")));
    }
    var command = expand(launched.texts("command"), variables);
    var arguments = expand(launched.texts("args"), variables);
    process.start(
        List.of("nsenter", "--net=/run/netns/pod" + number),
        image.run(command, arguments, variables, mounts));
    return process.process();
  }

  private String valueOf(Resource variable) throws IOException, InterruptedException {
    if (variable.has("valueFrom.secretKeyRef")) {
      var source = variable.at("valueFrom.secretKeyRef");
      var secret = volumes.secret(source.text("name"));
      return new String(requireNonNull(secret.get(source.text("key"))), UTF_8);
    }
    var field = variable.text("valueFrom.fieldRef.fieldPath");
    var label = LABEL.matcher(field);
    if (label.matches()) {
      return resource.map("metadata.labels").getOrDefault(label.group(1), "");
    }
    return field.isEmpty() ? variable.text("value") : resource.text(field);
  }

  /// As in Kubernetes, `$(NAME)` becomes the value of a known variable, and `$$` becomes `$`.
  private static List<String> expand(List<String> words, Map<String, String> variables) {
    return words.stream()
        .map(word ->
            REFERENCE
                .matcher(word)
                .replaceAll(found ->
                    Matcher.quoteReplacement(
                        found.group(1) == null
                            ? "$"
                            : variables.getOrDefault(found.group(1), found.group()))))
        .toList();
  }
}
