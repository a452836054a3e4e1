package io.quorate.system.kubernetes;

import static io.quorate.system.kubernetes.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The program that [ChartIT] runs on a private network. It takes a release in three zones to ten
/// nodes and back.
public final class LargeChartRun extends ChartProgram {
  private static final int NODES = 10;
  private static final List<String> ZONES = List.of("a", "b", "c");

  /// Ten nodes share the cores of one machine.
  private static final String LIGHT =
      "flags.warm-up=0s,flags.election-timeout=3000,env[0].name=QUORATE_JAVA_OPTS,"
          + "env[0].value=-Xmx256m -XX:TieredStopAtLevel=1";

  private LargeChartRun(Path programs) throws Exception {
    super("large-chart", programs);
  }

  /// @param arguments the directory of Kubernetes's programs and of helm
  public static void main(String[] arguments) throws Exception {
    new LargeChartRun(Path.of(arguments[0])).run();
    System.exit(0);
  }

  private void run() throws Exception {
    createMachines();
    var grown = release("quorate");
    grow(grown);
    refuseTooFewNodes(grown);
    shrink(grown);
    grown.uninstall();

    var large = release("quorate-large");
    large.set(LIGHT + ",zones.configMap=zones,replicas=" + NODES);
    large.awaitMembers(NODES);
    awaitVoters(large, "default", 7);
  }

  /// Kubernetes tells the pods the zones `a` and `b`. Only the ConfigMap has the zone `c`.
  private void createMachines() throws Exception {
    for (var zone : ZONES) {
      var labels = zone.equals("c") ? "" : "topology.kubernetes.io/zone: " + zone;
      api.apply(
          """
          apiVersion: v1
          kind: Node
          metadata: {name: in-%s, labels: {%s}}
          """
              .formatted(zone, labels));
    }
    api.kubectl("create", "configmap", "zones", "--from-literal=in-c=c");
  }

  private Release release(String name) {
    var release = new Release(api, name, List.of());
    for (int ordinal = 0; ordinal < NODES; ordinal++) {
      kubelet.schedule(release.pod(ordinal), "in-" + ZONES.get(ordinal % ZONES.size()));
    }
    return release;
  }

  private void grow(Release release) throws Exception {
    release.set(LIGHT + ",zones.configMap=zones");
    release.quorate("group", "create", "plain");
    release.quorate("put", "key", "of plain", "--group=plain");
    var before = kubelet.pod(release.pod(2));
    release.set("replicas=" + NODES);
    release.awaitMembers(NODES);
    assertThat(kubelet.pod(release.pod(2))).as("not restarted").isSameAs(before);
    awaitVoters(release, "default", 7);
    awaitVoters(release, "plain", 7);
    release.quorate("group", "create", "orders", "--replicas=3");
    release.quorate("group", "create", "wide", "--replicas=9");
    release.quorate("put", "key", "of orders", "--group=orders");
    awaitVoters(release, "orders", 3);
  }

  /// The first drain succeeds, and the second would leave eight nodes for nine replicas.
  private void refuseTooFewNodes(Release release) throws Exception {
    assertThat(release.tryToSet("replicas=8").err()).contains("pre-upgrade hooks failed");
    release.awaitMembers(NODES);
    assertThat(release.json("status").list("placement.nodes"))
        .hasSize(NODES)
        .allMatch(node -> node.text("drained").equals("false"));
    release.quorate("group", "delete", "wide");
  }

  private void shrink(Release release) throws Exception {
    release.set("replicas=3");
    release.awaitMembers(3);
    for (var group : List.of("plain", "orders")) {
      awaitVoters(release, group, 3);
      assertThat(release.quorate("get", "key", "--group=" + group)).contains("of " + group);
    }
  }

  /// Waits until a group has this many voters, in all zones, and would survive the loss of any.
  private static void awaitVoters(Release release, String name, int count) {
    eventually(() -> {
      var placement = release.json("status").at("placement");
      Map<String, String> zones = new HashMap<>();
      placement.list("nodes").forEach(node -> zones.put(node.text("node"), node.text("zone")));
      assertThat(placement.list("groups"))
          .filteredOn(group -> group.text("group").equals(name))
          .singleElement()
          .satisfies(group -> {
            assertThat(group.texts("voters"))
                .hasSize(count)
                .map(zones::get)
                .hasSameElementsAs(ZONES);
            assertThat(group.texts("neededZones")).isEmpty();
          });
    });
  }
}
