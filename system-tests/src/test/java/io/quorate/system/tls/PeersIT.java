package io.quorate.system.tls;

import static io.quorate.system.tls.Pki.inDays;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Member;
import io.quorate.client.QuorateClient;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// TLS between nodes.
class PeersIT {
  @Test
  @Tag(Suite.SAFETY)
  void onlyTheCertificateOfANodeSpeaksForIt() throws Exception {
    var pki = Pki.create("peers");
    pki.files().addNode("n1", List.of(), inDays(365));
    pki.files().addNode("n2", List.of(), inDays(365));
    try (var cluster = Cluster.of(1, "peers", "--auto-join")) {
      pki.start(cluster, 1, "n1");
      cluster.awaitReady(1);
      int joiner = cluster.extend();
      String[] asClient = {
        "--peer-client-cert-file=" + pki.files().certificate("root"),
        "--peer-client-key-file=" + pki.files().key("root")
      };
      pki.start(cluster, joiner, "n2", asClient);
      cluster.awaitLog(joiner, "\"CN=root\" is valid for no host, but the joining node has");
      cluster.kill(joiner);

      pki.start(cluster, joiner, "n2");
      cluster.awaitReady(joiner);
      pki.etcdctl(cluster, joiner, "put", "a", "b");
      cluster.kill(joiner);

      pki.start(cluster, joiner, "n2", asClient);
      cluster.awaitLog(1, "\"CN=root\" is valid for no host, but node ");
    }
  }

  @Test
  void httpUrlGetsAWarningWhoseAdviceWorks() throws Exception {
    var pki = Pki.create("plaintext-url");
    try (var cluster = Cluster.of(3, "plaintext-url")) {
      for (int node = 1; node <= 3; node++) {
        pki.files().addNode("n" + node, List.of(), inDays(365));
        pki.start(cluster, node, "n" + node);
      }
      for (int node = 1; node <= 3; node++) {
        cluster.awaitReady(node);
      }
      var unused = "--peer-urls=http://127.0.0.1:" + FreePorts.next();
      var id = followAdvice(cluster, pki, "add", "n4", "--learner", unused);
      followAdvice(cluster, pki, "update", id, unused);
      member(cluster, pki, "remove", id).success();

      cluster.kill(3);
      cluster.wipe(3);
      var plaintext = "--peer-urls=" + cluster.peerUrl(3);
      followAdvice(cluster, pki, "replace", "n3", "--no-wait", plaintext);
      pki.start(cluster, 3, "n3", "--initial-cluster-state=existing");
      cluster.awaitReady(3);
      pki.etcdctl(cluster, 3, "put", "a", "b");
      assertThat(member(cluster, pki, "list").success()).doesNotContain("http://");
    }
  }

  /// Runs a command that must warn, and then the command that the warning names.
  ///
  /// @return the ID of the member
  private static String followAdvice(Cluster cluster, Pki pki, String... arguments)
      throws Exception {
    var ran = member(cluster, pki, arguments);
    ran.success();
    var advice = Pattern.compile("uses TLS.* run: quorate member (.*)").matcher(ran.err());
    assertThat(advice.find()).as(ran.err()).isTrue();
    var words = advice.group(1).split(" ", -1);
    var corrected = member(cluster, pki, words);
    corrected.success();
    assertThat(corrected.err()).isEmpty();
    return words[1];
  }

  private static Cluster.Ran member(Cluster cluster, Pki pki, String... arguments)
      throws Exception {
    var command = Cluster.quorate("member");
    command.addAll(List.of(arguments));
    command.add("--timeout=60");
    command.add("--endpoints=" + cluster.endpoint(1));
    command.addAll(pki.clientFlags("root"));
    return Cluster.run(command);
  }

  @Test
  void dialerChecksTheHost() throws Exception {
    var pki = Pki.create("host");
    pki.files().addNode("n1", List.of(), inDays(365));
    try (var cluster = Cluster.of(2, "host")) {
      // The node dials its own port, at an address that its certificate lacks.
      var own = "https://127.0.0.1:" + cluster.peerPort(1);
      var other = "https://127.0.0.2:" + cluster.peerPort(1);
      pki.start(
          cluster,
          1,
          "n1",
          "--listen-peer-urls=" + own + "," + other,
          "--initial-cluster=n1=%s,n2=%s".formatted(own, other));
      cluster.awaitLog(
          1, "no link to %s: the certificate \"CN=n1\" is valid for n1, ".formatted(other));
      assertThat(cluster.log(1)).contains("but not for 127.0.0.2");
    }
  }

  /// The three rounds of docs/operations/tls.md. The writer stays on plaintext, so clients keep
  /// that scheme.
  @Test
  @Tag(Programs.TAG) // twelve starts take too long for each build
  void runningClusterMovesToTls() throws Exception {
    var pki = Pki.create("move");
    for (int node = 1; node <= 3; node++) {
      pki.files().addNode("n" + node, List.of(), inDays(365));
    }
    var isDone = new AtomicBoolean();
    try (var cluster = Cluster.of(3, "move").startAll();
        var client = cluster.connect()) {
      var members = client.maintenance().members();
      var writer = CompletableFuture.supplyAsync(() -> write(client.writingOnce(), isDone));
      try {
        restartAll(cluster, pki, flag -> flag.startsWith("--listen-") ? bothSchemes(flag) : flag);
        for (var member : members) {
          var url = member.peerUrls().getFirst().replace("http:", "https:");
          cluster.command("member", "update", member.name(), "--peer-urls=" + url).success();
        }
        restartAll(
            cluster,
            pki,
            flag -> flag.startsWith("--listen-") ? bothSchemes(flag) : httpsForPeers(flag));
        restartAll(
            cluster,
            pki,
            flag -> flag.startsWith("--listen-client") ? bothSchemes(flag) : httpsForPeers(flag));
      } finally {
        isDone.set(true);
      }
      int written = writer.get();
      assertThat(pki.etcdctl(cluster, 1, "get", "count", "--print-value-only"))
          .isEqualTo(String.valueOf(written));
      assertThat(client.maintenance().members())
          .allMatch(each -> each.peerUrls().getFirst().startsWith("https://"))
          .extracting(Member::nodeId)
          .containsExactlyInAnyOrderElementsOf(members.stream().map(Member::nodeId).toList());
      for (int node = 1; node <= 3; node++) {
        assertThat(cluster.log(node)).doesNotContain("plaintext");
      }
    }
  }

  private static int write(QuorateClient client, AtomicBoolean isDone) {
    int count = 0;
    while (!isDone.get()) {
      client.put("count", String.valueOf(++count));
      LockSupport.parkNanos(50_000_000);
    }
    return count;
  }

  private static String bothSchemes(String flag) {
    return flag + "," + flag.substring(flag.indexOf('=') + 1).replace("http:", "https:");
  }

  private static String httpsForPeers(String flag) {
    return flag.contains("client-urls") ? flag : flag.replace("http:", "https:");
  }

  private static void restartAll(Cluster cluster, Pki pki, UnaryOperator<String> change)
      throws Exception {
    for (int node = 1; node <= cluster.size(); node++) {
      var flags = new ArrayList<>(cluster.flags(node).stream().map(change).toList());
      flags.addAll(pki.flags("n" + node));
      assertThat(cluster.terminate(node)).isZero();
      cluster.startWith(node, flags.toArray(String[]::new));
      cluster.awaitReady(node);
    }
  }
}
