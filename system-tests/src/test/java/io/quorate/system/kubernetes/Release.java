package io.quorate.system.kubernetes;

import static io.quorate.system.kubernetes.ControlPlane.NAMESPACE;
import static io.quorate.system.kubernetes.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// An installation of the chart, and the commands of its user.
///
/// @param name contains `quorate`, so that the pods are called `NAME-N`
/// @param login the options with which `quorate` connects
record Release(ControlPlane api, String name, List<String> login) {
  static final String CHART = Built.ROOT.resolve("packaging/chart").toString();

  /// The stand-in for the kubelet gives pods no access to the API, and stops one pod at a time.
  private static final String FOR_THE_STAND_IN =
      "--set=rbac.create=false,terminationGracePeriodSeconds=20";

  /// Installs or upgrades the release, and waits until it is ready. Earlier values stay.
  Ran tryToSet(String values) throws IOException, InterruptedException {
    return api.run(
        "helm",
        List.of(
            "upgrade",
            "--install",
            "--reuse-values",
            "--wait",
            name,
            CHART,
            FOR_THE_STAND_IN,
            "--set",
            values));
  }

  void set(String values) throws IOException, InterruptedException {
    tryToSet(values).success();
  }

  String pod(int ordinal) {
    return name + "-" + ordinal;
  }

  String host(int ordinal) {
    return "%s.%s-nodes.%s.svc.cluster.local".formatted(pod(ordinal), name, NAMESPACE);
  }

  /// Runs `quorate` against one node.
  Ran runAt(int ordinal, String... arguments) throws IOException, InterruptedException {
    var command = Cluster.quorate(arguments);
    command.add("--endpoints=%s:2379".formatted(host(ordinal)));
    command.add("--timeout=30");
    command.addAll(login);
    return Cluster.run(command);
  }

  String quorate(String... arguments) throws IOException, InterruptedException {
    return runAt(0, arguments).success();
  }

  Resource json(String... arguments) throws IOException, InterruptedException {
    var all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-o", "json"));
    return new Resource(JsonParser.parseString(quorate(all.toArray(String[]::new))));
  }

  /// Waits until the first `count` pods are the members, and no change is under way.
  void awaitMembers(int count) {
    var pods = IntStream.range(0, count).mapToObj(this::pod).toList();
    eventually(() -> {
      var status = json("status");
      assertThat(status.list("changes")).isEmpty();
      assertThat(status.list("members"))
          .allMatch(each -> each.text("stage").equals("member") && each.text("up").equals("true"))
          .extracting(each -> each.text("name"))
          .containsExactlyInAnyOrderElementsOf(pods);
    });
  }

  void uninstall() throws IOException, InterruptedException {
    api.run("helm", List.of("uninstall", "--wait", name)).success();
  }
}
