package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// `etcdctl member`, with etcd's messages.
class EtcdctlMembersIT {
  private static final Pattern ADDED = Pattern.compile("Member +(\\w+) added to cluster +\\w+");

  private static Cluster.Ran member(Cluster cluster, String... arguments) throws Exception {
    var etcdctl = EtcdTools.etcdctl(cluster.endpoint(1), "member");
    etcdctl.command().addAll(List.of(arguments));
    return Cluster.run(etcdctl);
  }

  private static void refused(Cluster cluster, String message, String... arguments)
      throws Exception {
    var ran = member(cluster, arguments);
    assertThat(ran.exit()).as(ran.out()).isNotZero();
    assertThat(ran.err().lines()).contains("Error: etcdserver: " + message);
  }

  private static String add(Cluster cluster, String... arguments) throws Exception {
    var out = member(cluster, arguments).success();
    assertThat(out).contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    return ADDED.matcher(out).results().findFirst().orElseThrow().group(1);
  }

  @Test
  void learnerIsAddedPromotedUpdatedAndRemoved() throws Exception {
    try (var cluster = Cluster.of(1, "etcdctl-members").startAll()) {
      var first = member(cluster, "list").success().split(",", -1)[0];
      var url = cluster.peerUrl(cluster.extend());
      var unused = cluster.peerUrl(cluster.extend());
      refused(
          cluster, "re-configuration failed due to not enough started members", "remove", first);
      refused(
          cluster, "Peer URLs already exists", "add", "n2", "--peer-urls=" + cluster.peerUrl(1));

      var id = add(cluster, "add", "n2", "--learner", "--peer-urls=" + url);
      assertThat(member(cluster, "list").success().lines())
          .contains("%s, unstarted, , %s, , true".formatted(id, url));
      refused(
          cluster,
          "too many learner members in cluster",
          "add",
          "n3",
          "--learner",
          "--peer-urls=" + unused);
      refused(
          cluster, "can only promote a learner member which is in sync with leader", "promote", id);
      refused(cluster, "can only promote a learner member", "promote", first);

      cluster.start(2);
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(
              () -> assertThat(member(cluster, "promote", id).success()).contains("promoted"));
      cluster.awaitMembers("n1", "n2");
      refused(
          cluster, "Peer URLs already exists", "update", id, "--peer-urls=" + cluster.peerUrl(1));
      var other = url.replace("127.0.0.1", "localhost");
      assertThat(member(cluster, "update", id, "--peer-urls=" + other).success())
          .contains("updated");
      assertThat(member(cluster, "list").success().lines())
          .contains(
              "%s, started, n2, %s, http://%s, false".formatted(id, other, cluster.endpoint(2)));

      assertThat(member(cluster, "remove", id).success()).contains(id + " removed from cluster");
      assertThat(cluster.awaitExit(2)).isZero();
      refused(cluster, "member not found", "remove", id);
      assertThat(member(cluster, "list").success().lines()).hasSize(1);
    }
  }
}
