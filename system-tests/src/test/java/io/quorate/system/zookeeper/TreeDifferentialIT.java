package io.quorate.system.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import io.quorate.system.zookeeper.TreeContestant.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same random requests to a real ZooKeeper and to a tree, and compares all replies and
/// events. The sessions use different nodes, and the tree changes its protocol twice.
///
/// `-Ddifferential.requests=N` sends more requests, and `-Ddifferential.seed=N` draws others.
@Tag(Suite.VARIANTS)
class TreeDifferentialIT {
  private static final int REQUESTS =
      Integer.getInteger("differential.requests", Suite.isFull() ? 50_000 : 2_000);
  private static final int SESSIONS = 3;

  private final long seed = Long.getLong("differential.seed", 1);
  private final Random random = new Random(seed);
  private final DrawnTreeRequests requests = new DrawnTreeRequests(random);
  private final Set<String> errors = new TreeSet<>();
  private int successes;
  private int events;

  @Test
  void repliesAndEventsMatchZooKeepers(@TempDir Path data) throws Exception {
    try (var real = new RealZooKeeper(data, data);
        var cluster = TreeCluster.withGroup(3, "differential", "--zookeeper-sweep-interval=24h");
        var theirs = new TreeContestant(List.of(real.port()), SESSIONS, Credentials.NONE);
        var ours =
            new TreeContestant(
                List.of(cluster.port(1), cluster.port(2), cluster.port(3)),
                SESSIONS,
                Credentials.NONE)) {
      SecuredZooKeeper.addSchemes();
      for (int number = 1; number <= REQUESTS; number++) {
        if (number == REQUESTS / 3 || number == 2 * REQUESTS / 3) {
          cluster.switchTo(number < REQUESTS / 2 ? "zab" : "paxos");
        }
        compare(number, theirs, ours);
      }
    }
    requireVariety();
  }

  /// Two of the three nodes have no replica, and forward their connections.
  @Test
  void saslAndCertificatesGiveZooKeepersAnswers(@TempDir Path data) throws Exception {
    var certificates = CertificateDirectory.open(data.resolve("tls"));
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addNode("n1", List.of("127.0.0.1"), end);
    certificates.addClient("ann", end);
    certificates.addClient("bob", end);
    var jaasFile =
        Files.writeString(
            data.resolve("jaas.conf"),
            """
            Server {
              org.apache.zookeeper.server.auth.DigestLoginModule required
                user_ann="secret" user_bob="secret" user_super="secret" user_admin="secret";
            };
            """);
    var ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    try (var real = new SecuredZooKeeper(data.resolve("real"), certificates, jaasFile);
        var cluster =
            Cluster.of(
                3,
                "zookeeper-differential-sasl",
                "--zookeeper-sweep-interval=24h",
                "--zookeeper-jaas-file=" + jaasFile,
                "--zookeeper-sasl-super-users=admin",
                "--cert-file=" + certificates.certificate("n1"),
                "--key-file=" + certificates.key("n1"),
                "--trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA))) {
      for (int node = 1; node <= 3; node++) {
        cluster.addFlag(
            node, "--listen-zookeeper-urls=tls://127.0.0.1:%s/tree".formatted(ports.get(node - 1)));
      }
      cluster.startAll().command("group", "create", "tree", "--replicas=1").success();
      try (var theirs = new TreeContestant(List.of(real.port()), SESSIONS, usersOf(certificates));
          var ours = new TreeContestant(ports, SESSIONS, usersOf(certificates))) {
        for (int number = 1; number <= REQUESTS; number++) {
          compare(number, theirs, ours);
        }
      }
      for (int port : List.of(real.port(), ports.get(0), ports.get(1), ports.get(2))) {
        for (var user : List.of("ann", "unknown")) {
          var session = new RawSession(port, TreeGuardsIT.socketsOf(certificates, "ann"));
          assertThat(session.logIn(user, "wrong")).isEqualTo(-115);
          RawSession.awaitClosed(session.socket());
        }
      }
    }
    requireVariety();
  }

  /// Returns credentials with which each new connection logs in as the next user. One connection in
  /// six has only its certificate.
  private static Credentials usersOf(CertificateDirectory certificates) {
    var users = List.of("ann", "bob", "", "super", "ann", "admin");
    return new Credentials() {
      private int connections;

      @Override
      public SocketFactory sockets(int session) throws IOException {
        return TreeGuardsIT.socketsOf(certificates, session == 0 ? "bob" : "ann");
      }

      @Override
      public void logIn(int session, RawSession connection) throws IOException {
        var user = users.get(connections++ % users.size());
        if (!user.isEmpty()) {
          assertThat(connection.logIn(user, "secret")).isZero();
        }
      }
    };
  }

  private void requireVariety() {
    System.out.printf(
        "%s requests: %s succeeded, %s events, %s%n", REQUESTS, successes, events, errors);
    assertThat(successes).isGreaterThan(REQUESTS / 5);
    assertThat(events).isGreaterThan(REQUESTS / 20);
    assertThat(errors)
        .containsAll(
            Stream.of(8, 101, 102, 103, 108, 110, 111, 114, 121)
                .map(code -> "error -" + code)
                .toList());
  }

  private void compare(int number, TreeContestant theirs, TreeContestant ours) throws IOException {
    int session = random.nextInt(SESSIONS);
    int choice = random.nextInt(300);
    var place = "request %s of seed %s, in session %s: ".formatted(number, seed, session);
    if (choice == 0) {
      theirs.replace(session, number);
      ours.replace(session, number);
      // The order in which ephemerals are deleted is not specified.
      assertThat(sorted(ours.events())).as(place + "close").isEqualTo(sorted(theirs.events()));
    } else if (choice < 3) {
      var paths = Stream.generate(requests::paths).limit(5).toList();
      int since = Math.max(0, number - random.nextInt(100));
      assertThat(ours.reconnect(session, number, since, paths))
          .isEqualTo(theirs.reconnect(session, number, since, paths));
      compareEvents(place + "setWatches %s since %s".formatted(paths, since), theirs, ours);
    } else {
      var request = requests.next();
      var expected = theirs.call(session, number, request);
      assertThat(ours.call(session, number, request)).as(place + request).isEqualTo(expected);
      note(expected);
      if (TreeContestant.isWrite(request.opCode()) && !expected.startsWith("error")) {
        compareEvents(place + request, theirs, ours);
      }
    }
  }

  private void note(String reply) {
    if (reply.startsWith("error")) {
      errors.add(reply);
      return;
    }
    successes++;
    if (reply.startsWith("created ")) {
      requests.onCreated(reply.substring("created ".length()).split("\t", -1)[0]);
    }
  }

  private void compareEvents(String place, TreeContestant theirs, TreeContestant ours)
      throws IOException {
    var expected = theirs.events();
    assertThat(ours.events()).as("the events of " + place).isEqualTo(expected);
    events += expected.stream().mapToInt(List::size).sum();
  }

  private static List<List<String>> sorted(List<List<String>> events) {
    return events.stream().map(each -> each.stream().sorted().toList()).toList();
  }
}
