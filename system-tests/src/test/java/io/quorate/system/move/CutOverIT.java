package io.quorate.system.move;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Event;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.system.Follow;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Quorate takes the place of a real etcd, at its ports.
class CutOverIT {

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5", "3.7"})
  void watchesLeasesAndLocksContinue(String version) throws Exception {
    try (var move = new Move("cut-over-" + version, version, 1, "default").start();
        var follow = move.follow();
        var watch = new Follow(move.etcdctlLine("watch", "--prefix", "k", "--rev=1"));
        var holder = new Follow(move.etcdctlLine("lock", "mutex", "--ttl=30"))) {
      holder.await("mutex/");
      try (var waiter = new Follow(move.etcdctlLine("lock", "mutex", "--ttl=30"))) {
        Awaitility.await()
            .atMost(PATIENCE)
            .until(() ->
                move.etcdctl("get", "--prefix", "mutex/", "--keys-only")
                        .out()
                        .split("mutex/", -1)
                        .length
                    == 3);
        move.etcdctl("put", "k1", "before").success();
        var locks =
            move.etcdctl("get", "--prefix", "mutex/", "-w=json")
                .success()
                .replaceFirst(".*\"kvs\"", "");
        assertThat(move.run("cut-over", "--dry-run").success())
            .contains("ok: the node n1 takes over", "equal at revision 4")
            .doesNotContain("problem");
        assertThat(move.etcdctl("alarm", "list").success()).isEmpty();

        assertThat(move.cutOver().success())
            .startsWith("Quorate serves.")
            .contains("at revision 4");

        assertThat(follow.exit()).isZero();
        move.etcdctl("put", "k2", "after").success();
        watch.await("after");
        assertThat(watch.lines())
            .filteredOn(line -> line.startsWith("k"))
            .containsExactly("k1", "k2");
        assertThat(move.etcdctl("get", "--prefix", "mutex/", "-w=json").success()).endsWith(locks);
        assertThat(waiter.lines()).noneMatch(line -> line.startsWith("mutex/"));
        holder.terminate();
        waiter.await("mutex/");
      }
      assertThat(move.cutOver().success()).startsWith("Quorate serves.");
      assertThat(move.run("undo").err()).contains("snapshot save --format etcd");

      // The port stays Quorate's after a restart.
      move.cluster.kill(1);
      move.cluster.start(1, "--take-over-client-urls=http://" + move.oldEndpoints());
      move.cluster.awaitLog(1, "in place of etcd");
      assertThat(move.etcdctl("get", "k2").success()).contains("after");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.7"})
  void leaseThatExpiresDuringTheCutOverEndsInQuorate(String version) throws Exception {
    try (var move = new Move("cut-over-lease-" + version, version, 1, "default").start();
        var _ = move.follow();
        var etcd = move.connect()) {
      long lease = etcd.leases().grant(4, 0).id();
      etcd.put(Put.of("leased", "1").lease(lease));
      var renewals = etcd.leases().keepAlive(lease);
      try (var cutOver =
          new Follow(move.line("cut-over", "--stop=sleep 7; " + move.killCommand()))) {
        cutOver.await("Stopping etcd");
        renewals.close();
        assertThat(cutOver.exit()).isZero();
        assertThat(cutOver.lines().getLast()).contains("at revision 2");
      }

      try (var watch = new Follow(move.etcdctlLine("watch", "leased", "--rev=3"))) {
        watch.await("DELETE");
      }
      assertThat(move.etcdctl("lease", "list").success()).contains("found 0 leases");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.7"})
  void usersMoveWithTlsAlsoIfTheyChangeMeanwhile(String version) throws Exception {
    try (var move = new Move("cut-over-users-" + version, version, 1, "default")) {
      move.useTls();
      move.start();
      for (var step :
          List.of(
              "user add root:secret",
              "user grant-role root root",
              "role add app",
              "role grant-permission app --prefix readwrite app/",
              "user add gone:secret",
              "auth enable")) {
        move.etcdctl(step.split(" ", -1)).success();
      }
      assertThat(move.run("follow", "--from=" + move.oldEndpoints()).err())
          .contains("A move needs the role root");
      move.follow("--user=root:secret").close();
      for (var step : List.of("user add app:word", "user grant-role app app", "user delete gone")) {
        move.etcdctl((step + " --user=root:secret").split(" ", -1)).success();
      }

      assertThat(move.cutOver("--user=root:secret").err())
          .contains("problem: the users or roles of etcd have changed")
          .endsWith("etcd serves, and Quorate does not.");
      move.follow("--user=root:secret").close();
      move.cutOver("--user=root:secret").success();

      move.etcdctl("put", "app/a", "1", "--user=app:word").success();
      assertThat(move.etcdctl("put", "b", "1", "--user=app:word").err())
          .contains("permission denied");
      assertThat(move.etcdctl("user", "list", "--user=root:secret").success().lines())
          .containsExactly("app", "root");
    }
  }

  @Test
  void dryRunFindsACertificateThatDoesNotFit() throws Exception {
    try (var move = new Move("cut-over-dry", "3.7", 1, "default")) {
      var certificates = move.useTls();
      certificates.addNode("other", List.of(), Instant.now().plus(Duration.ofDays(365)));
      move.start().follow().close();
      assertThat(move.run("cut-over", "--dry-run").success()).contains("the certificates fit");
      move.cluster.kill(1);
      move.startNode(
          1,
          "--cert-file=" + certificates.certificate("other"),
          "--key-file=" + certificates.key("other"));
      move.cluster.awaitReady(1);

      var ran = move.run("cut-over", "--dry-run");

      assertThat(ran.exit()).isOne();
      assertThat(ran.out())
          .as(ran.err())
          .contains(
              "problem: the clients of https://%s could not use the node n1"
                  .formatted(move.oldEndpoints()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5", "3.7"})
  void dryRunFindsWhatClientsWouldMiss(String version) throws Exception {
    try (var move = new Move("cut-over-clients-" + version, version, 1, "default")) {
      move.useTls();
      move.start().follow().close();
      assertThat(move.run("cut-over", "--dry-run").success().lines())
          .allMatch(line -> line.startsWith("ok: "));
      move.startEtcd(
          1,
          "--max-txn-ops=129",
          "--max-request-bytes=2000000",
          "--quota-backend-bytes=4000000000",
          version.equals("3.7") ? "--log-level=info" : "--enable-v2");
      move.cluster.kill(1);
      move.startNode(1, "--trusted-ca-file=", "--enable-grpc-gateway=false");
      move.cluster.awaitReady(1);
      move.awaitEtcd();
      if (!version.equals("3.7")) {
        move.putKeyOfV2();
      }

      var ran = move.run("cut-over", "--dry-run");

      assertThat(ran.exit()).isOne();
      assertThat(ran.out())
          .as(ran.err())
          .contains(
              "problem: etcd demands a client certificate",
              "warning: the quota is 4000000000 bytes",
              "warning: etcd serves its API as JSON",
              "problem: etcd accepts transactions with more than 128",
              "problem: etcd accepts requests of more than 1572864");
      assertThat(ran.out().contains("problem: etcd has keys of the v2 API"))
          .isEqualTo(!version.equals("3.7"));
    }
  }

  @Test
  void keysAreCopiedToAnOpenNodeOnlyOnRequest() throws Exception {
    try (var move = new Move("follow-open", "3.7", 1, "default")) {
      move.useTls();
      move.start().cluster.kill(1);
      move.startNode(1, "--trusted-ca-file=");
      move.cluster.awaitReady(1);

      assertThat(move.run("follow", "--from=" + move.oldEndpoints()).err())
          .contains("the copy has not begun", "--accept open-access");
      move.follow("--accept=open-access").close();
      assertThat(move.cutOver().err()).contains("--accept open-access", "has not begun");
      move.cutOver("--accept=open-access").success();
    }
  }

  @Test
  void addressOfAnotherHostIsAProblem() throws Exception {
    try (var move = new Move("cut-over-foreign", "3.7", 1, "default").start()) {
      move.follow().close();
      move.cluster.kill(1);
      move.startNode(1, "--take-over-client-urls=http://192.0.2.77:2379");
      move.cluster.awaitLog(1, "cannot bind http://192.0.2.77:2379");

      assertThat(move.cutOver().err())
          .contains("problem: the node n1 cannot bind http://192.0.2.77:2379")
          .endsWith("etcd serves, and Quorate does not.");
    }
  }

  @Test
  void memberThatIsDownMustBeNamed() throws Exception {
    try (var move = new Move("cut-over-down", "3.7", 3, "default").start();
        var _ = move.follow()) {
      move.killEtcd(3);

      assertThat(move.cutOver().err()).containsPattern("problem: the member e3 .* cannot be seen");
      assertThat(move.cutOver("--ignore-member=e4").exit()).isEqualTo(2);
      assertThat(move.cutOver("--ignore-member=e3").success()).startsWith("Quorate serves.");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "copy"})
  @Tag(Suite.SAFETY)
  void javaClientKeepsItsWatchAndItsLock(String group) throws Exception {
    try (var move = new Move("cut-over-java-" + group, "3.7", 1, group).start();
        var _ = move.follow();
        var client = move.connect();
        var lock = client.lock("mutex").acquire()) {
      var heard = new LinkedBlockingQueue<String>();
      var watch = Watch.of(KeyRange.prefix("k")).from(1);
      client.watch(
          watch,
          new WatchListener() {
            @Override
            public void onEvents(List<Event> events) {
              events.forEach(event -> heard.add(event.keyValue().key().toString()));
            }

            @Override
            public void onEnd(QuorateException failure) {
              heard.add("end: " + failure);
            }
          });
      client.put("k1", "before");
      assertThat(heard.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).contains("k1");

      move.cutOver().success();

      client.get("k1");
      client.put("k2", "after");
      assertThat(heard.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).contains("k2");
      assertThat(lock.isHeld()).isTrue();
    }
  }

  /// The alarm that pauses etcd's writes does not stop changes of users or members.
  @ParameterizedTest
  @CsvSource({"3.4, user passwd", "3.7, user delete", "3.7, member add"})
  void changeDuringTheStopCommandKeepsTheGroupClosed(String version, String change)
      throws Exception {
    try (var move =
        new Move("cut-over-" + change.replace(' ', '-'), version, 1, "default").start()) {
      move.etcdctl("user", "add", "alice:secret").success();
      move.follow().close();
      var line =
          switch (change) {
            case "user passwd" ->
                move.etcdctlLine("user", "passwd", "alice", "--interactive=false");
            case "user delete" -> move.etcdctlLine("user", "delete", "alice");
            default ->
                move.etcdctlLine(
                    "member", "add", "new", "--learner", "--peer-urls=http://127.0.0.2:1");
          };

      var ran =
          move.run(
              "cut-over",
              "--stop=echo new | %s && sleep 3; %s"
                  .formatted(String.join(" ", line.command()), move.killCommand()));

      assertThat(ran.exit()).isOne();
      assertThat(ran.err()).contains("during the cut-over", "Start etcd if it is stopped");
    }
  }

  @Test
  @Tag(Suite.SAFETY)
  void etcdThatStaysKeepsQuorateClosedUntilTheUndo() throws Exception {
    try (var move = new Move("cut-over-undo", "3.7", 1, "default").start();
        var _ = move.follow()) {
      var stayed = move.run("cut-over", "--stop=true", "--stop-timeout=1");
      assertThat(stayed.err()).contains("etcd still", "neither side takes writes");
      assertThat(move.etcdctl("put", "a", "lost").err()).contains("corrupt");
      assertThat(move.cluster.command("put", "a", "lost", "--timeout=2").err())
          .contains("follows an etcd");
      assertThat(move.cluster.command("status").err())
          .contains("neither side may take writes", "quorate move cut-over");

      assertThat(move.run("undo").success()).startsWith("etcd serves.");
      move.etcdctl("put", "a", "1").success();

      assertThat(move.run("cut-over", "--stop=" + move.killCommand() + "; false").err())
          .contains("has ended with the code 1");
      move.cluster.awaitLog(1, "in place of etcd");
      assertThat(move.run("undo").err()).contains("start it, and repeat this command");
      move.cluster.awaitLog(1, "released");
      move.startEtcd(1);
      move.awaitEtcd();
      move.run("undo").success();
      move.etcdctl("put", "a", "2").success();

      assertThat(move.cutOver().success()).contains("at revision 3");
    }
  }

  @Test
  void etcdThatWasDisarmedByHandIsNotOverrun() throws Exception {
    try (var move = new Move("cut-over-disarmed", "3.7", 1, "default").start();
        var _ = move.follow()) {
      assertThat(move.run("cut-over", "--stop=false").exit()).isOne();
      move.etcdctl("alarm", "disarm").success();
      move.etcdctl("put", "a", "1").success();

      assertThat(move.cutOver().err()).contains("the alarms of etcd have changed");
      assertThat(move.etcdctl("get", "a").success()).contains("1");
      // The next command cannot ask etcd any more.
      move.killEtcd(1);
      assertOpensOnlyWithTheLateWrite(move, 1);
    }
  }

  /// The stop command waits until the cut-over has seen the disarmed alarm, and then kills etcd.
  @ParameterizedTest
  @CsvSource({"false, true", "false, false", "true, true"})
  @Tag(Suite.SAFETY)
  void writeDuringTheStopCommandIsNotLost(boolean isRepeated, boolean succeeds) throws Exception {
    try (var move =
            new Move("cut-over-late-%s-%s".formatted(isRepeated, succeeds), "3.7", 1, "default")
                .start();
        var _ = move.follow()) {
      if (isRepeated) {
        assertThat(move.run("cut-over", "--stop=false").exit()).isOne();
      }
      var go = move.directory.resolve("go");
      var stop =
          "--stop=until [ -e %s ]; do sleep 0.1; done; %s; %s"
              .formatted(go, move.killCommand(), succeeds);
      try (var cutOver = new Follow(move.line("cut-over", stop))) {
        cutOver.await("Stopping etcd");
        move.etcdctl("alarm", "disarm").success();
        Awaitility.await()
            .atMost(PATIENCE)
            .until(() ->
                !move.cluster.command("status").err().contains("neither side may take writes"));
        // The write comes only after the cut-over has noticed the disarmed alarm, because the
        // cut-over could otherwise report the write instead of the alarm.
        move.etcdctl("put", "a", "1").success();
        Files.createFile(go);

        assertThat(cutOver.exit()).isOne();
        assertThat(cutOver.lines())
            .anyMatch(line -> line.contains("the alarms of etcd have changed"));
        assertThat(cutOver.lines().getLast()).contains("Start etcd if it is stopped");
      }
      assertOpensOnlyWithTheLateWrite(move, 1);
    }
  }

  @Test
  void memberWithoutAQuorumRevealsALateWrite() throws Exception {
    try (var move = new Move("cut-over-minority", "3.7", 2, "default").start();
        var _ = move.follow()) {
      assertThat(move.run("cut-over", "--stop=false").exit()).isOne();
      move.etcdctl("alarm", "disarm").success();
      move.etcdctl("put", "a", "1").success();
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() ->
              move.etcdctl("endpoint", "status", "-w=json")
                      .success()
                      .split("\"revision\":2", -1)
                      .length
                  == 3);
      move.killEtcd(2);

      assertThat(move.cutOver().err()).contains("although it was paused at 1");
      move.killEtcd(1);
      assertOpensOnlyWithTheLateWrite(move, 2);
    }
  }

  /// All members of etcd must be stopped.
  private static void assertOpensOnlyWithTheLateWrite(Move move, int members) throws Exception {
    assertThat(move.cutOver().exit()).isOne();

    for (int number = 1; number <= members; number++) {
      move.startEtcd(number);
    }
    move.awaitEtcd();
    assertThat(move.cutOver().success()).contains("at revision 2");
    assertThat(move.etcdctl("get", "a", "--print-value-only").success()).isEqualTo("1");
  }
}
