package io.quorate.system.tls;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.Member;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The Java client of an owner calls the node that has the home, with mutual TLS.
class StraightToReplicaIT {
  /// The cluster has four nodes, because three must remain after a drain.
  private static final List<Integer> NODES = List.of(1, 2, 3, 4);

  private static final Pattern FORWARDED =
      Pattern.compile("^quorate_forwarded_calls_total (\\d+)", Pattern.MULTILINE);

  private Pki pki;
  private Cluster cluster;

  @Test
  void callsAreNotForwardedBeforeAndAfterAMove() throws Exception {
    try (var nodes = Cluster.of(NODES.size(), "straight-to-replica")) {
      start(nodes);
      try (var root = connect("root", NODES)) {
        root.auth().addUserWithoutPassword("root");
        root.auth().addUserWithoutPassword("ann");
        root.auth().grantRole("root", "root");
        root.auth().enable();
        root.groups().create("shop", "", GroupOptions.NONE.owner("ann").replicas(1));
        int home = nodeOfShop(root);
        var homeLast = NODES.stream().sorted(Comparator.comparing(node -> node == home)).toList();
        var heard = new CopyOnWriteArrayList<String>();

        try (var ann = connect("ann", homeLast);
            var _ =
                ann.watch(
                    KeyRange.prefix("color"),
                    event -> heard.add(event.keyValue().value().toString()))) {
          assertThat(forwarded()).as("the first try of the watch").isPositive();
          worksWithoutForwarding(ann, "red");

          root.membership().drain("n" + home);
          await().atMost(PATIENCE).until(() -> forwardsShop(root, home));
          ann.put("color", "green");
          await().until(() -> heard.contains("green"));
          worksWithoutForwarding(ann, "blue");
          await().untilAsserted(() -> assertThat(heard).containsExactly("red", "green", "blue"));
        }
      }
    }
  }

  /// On a busy host, the replica can take over a second to answer. The client then rightly uses
  /// another node, until a probe finds that the replica answers again.
  private void worksWithoutForwarding(QuorateClient client, String color) {
    await().untilAsserted(() -> requireNoForwarding(client, color));
    client.put("color", color);
  }

  private void requireNoForwarding(QuorateClient client, String color) throws Exception {
    long before = forwarded();
    client.put("paint", color);
    assertThat(client.get("paint").orElseThrow().value()).hasToString(color);
    client.counter("visitors").incrementAndGet();
    try (var held = client.lock("paint").acquire()) {
      held.guarded().put("painter", "ann");
    }
    client.leases().renew(client.leases().grant(Duration.ofMinutes(1)).id());
    assertThat(forwarded()).isEqualTo(before);
  }

  private void start(Cluster nodes) throws IOException {
    cluster = nodes;
    pki = Pki.create("straight-to-replica");
    pki.files().addClient("ann", Pki.inDays(365));
    for (int node : NODES) {
      pki.files().addNode("n" + node, List.of("127.0.0.1"), Pki.inDays(365));
      pki.start(nodes, node, "n" + node, "--client-cert-auth");
    }
    NODES.forEach(nodes::awaitReady);
  }

  private QuorateClient connect(String user, List<Integer> nodes) {
    return QuorateClient.builder()
        .endpoints(nodes.stream().map(cluster::endpoint).toList())
        .caCertificate(pki.ca())
        .clientCertificate(pki.files().certificate(user), pki.files().key(user))
        .retryFor(PATIENCE)
        .writingOnce()
        .build();
  }

  private static int nodeOfShop(QuorateClient root) {
    long voter = root.membership().placement().group("shop").orElseThrow().voters().getFirst();
    return root.membership().list().stream()
        .filter(member -> member.nodeId() == voter)
        .map(Member::name)
        .map(name -> Integer.parseInt(name.substring(1)))
        .findFirst()
        .orElseThrow();
  }

  private boolean forwardsShop(QuorateClient root, int node) throws IOException {
    long before = forwarded(node);
    root.inGroup("shop").only(node - 1).get("color");
    return forwarded(node) > before;
  }

  /// The number of forwarded calls, summed over all nodes.
  private long forwarded() throws IOException {
    long sum = 0;
    for (int node : NODES) {
      sum += forwarded(node);
    }
    return sum;
  }

  private long forwarded(int node) throws IOException {
    var metrics = Pki.get(pki.client(pki.pair("root")), cluster.clientPort(node), "/metrics");
    var line = FORWARDED.matcher(metrics);
    assertThat(line.find()).as(metrics).isTrue();
    return Long.parseLong(line.group(1));
  }
}
