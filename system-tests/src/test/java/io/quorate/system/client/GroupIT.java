package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.quorate.client.Event;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.system.Cluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests groups beside `default` on real processes.
class GroupIT {
  private static Cluster cluster;
  private static QuorateClient quorate;

  @BeforeAll
  static void start() throws Exception {
    cluster = Cluster.of(3, "group").startAll();
    quorate = inGroup("default");
  }

  @AfterAll
  static void stop() {
    quorate.close();
    cluster.close();
  }

  private static QuorateClient inGroup(String name) {
    return QuorateClient.builder().endpoints(cluster.endpoints().split(",")).group(name).build();
  }

  private static Cluster.Ran run(String... arguments) throws Exception {
    var all = new ArrayList<>(Arrays.asList(arguments));
    all.add("--endpoints=" + cluster.endpoints());
    return Cluster.run(Cluster.quorate(all.toArray(String[]::new)));
  }

  private static String out(String... arguments) throws Exception {
    var ran = run(arguments);
    assertThat(ran.exit()).as(ran.err()).isZero();
    return ran.out();
  }

  private static JsonArray list() throws Exception {
    return JsonParser.parseString(out("group", "list", "-o=json"))
        .getAsJsonObject()
        .getAsJsonArray("groups");
  }

  @Test
  void commandsUseAGroup() throws Exception {
    assertThat(out("group", "create", "commands", "--protocol=ZAB"))
        .isEqualTo("created group commands");
    assertThat(run("group", "create", "commands").err()).contains("a group with this name exists");
    out("--group=commands", "put", "color", "blue");
    out("put", "color", "red");
    assertThat(out("get", "color", "--group=commands")).isEqualTo("blue");
    assertThat(out("get", "color")).isEqualTo("red");
    assertThat(out("group", "list")).contains("default", "commands", "zab");
    assertThat(out("group", "describe", "commands")).contains("zab", "leading", "following");
    assertThat(out("group", "delete", "commands")).isEqualTo("deleted group commands");
    assertThat(run("get", "color", "--group=commands").err())
        .contains("there is no group \"commands\"");
    assertThat(run("group", "create", "my group").exit()).isEqualTo(2);
    assertThat(run("group", "delete", "default").err()).contains("cannot be deleted");
  }

  @Test
  void groupsSurviveTheDeathOfANode() throws Exception {
    for (var protocol : List.of("raft", "paxos", "zab")) {
      quorate.groups().create("kill-" + protocol, protocol);
    }
    for (var protocol : List.of("raft", "paxos", "zab")) {
      try (var client = inGroup("kill-" + protocol)) {
        client.put("key", protocol);
      }
    }
    cluster.kill(2);
    for (var protocol : List.of("raft", "paxos", "zab")) {
      try (var client = inGroup("kill-" + protocol).writingOnce()) {
        assertThat(client.get("key").orElseThrow().value()).hasToString(protocol);
        client.put("key", "again " + protocol);
      }
    }
    cluster.start(2);
    cluster.awaitReady(2);
    for (var protocol : List.of("raft", "paxos", "zab")) {
      try (var client =
          QuorateClient.builder()
              .endpoints(cluster.endpoint(2))
              .group("kill-" + protocol)
              .build()) {
        assertThat(client.get("key").orElseThrow().value()).hasToString("again " + protocol);
      }
      quorate.groups().delete("kill-" + protocol);
    }
    assertThat(list().toString()).doesNotContain("kill-");
  }

  @Test
  void leadersSpreadAfterARollingRestart() throws Exception {
    for (int i = 0; i < 9; i++) {
      quorate.groups().create("spread-" + i, List.of("raft", "paxos", "zab").get(i % 3));
    }
    for (int node = 1; node <= 3; node++) {
      assertThat(cluster.terminate(node)).isZero();
      cluster.start(node);
      cluster.awaitReady(node);
    }
    assertThat(leaders()).as("the last node leads no group").hasSizeLessThan(3);
    Awaitility.await()
        .atMost(PATIENCE.multipliedBy(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> {
          var led = leaders().values();
          assertThat(led).hasSize(3);
          assertThat(Collections.max(led) - Collections.min(led)).isLessThan(2);
        });
    assertThat(cluster.log(1) + cluster.log(2))
        .contains("handing leadership over to n3, which leads fewer groups (0) than this node ");
    for (int i = 0; i < 9; i++) {
      quorate.groups().delete("spread-" + i);
    }
  }

  /// The number of groups that each node leads.
  private static Map<Long, Integer> leaders() {
    var led = new TreeMap<Long, Integer>();
    quorate.groups().list().forEach(group -> led.merge(group.leaderNodeId(), 1, Integer::sum));
    led.remove(0L); // no leader is known yet
    return led;
  }

  @Test
  void watchesLeasesAndLocksBelongToTheirGroup() throws Exception {
    quorate.groups().create("locks");
    try (var client = inGroup("locks")) {
      var seen = new CompletableFuture<String>();
      var listener =
          new WatchListener() {
            @Override
            public void onEvents(List<Event> events) {
              seen.complete(events.getFirst().keyValue().value().toString());
            }

            @Override
            public void onEnd(QuorateException failure) {
              seen.completeExceptionally(failure);
            }
          };
      var range = KeyRange.single(io.quorate.client.ByteSequence.of("key"));
      try (var watcher = client.watch(Watch.of(range), listener);
          var lock = client.lock("job").acquire();
          var other = quorate.lock("job").acquire();
          var sameClient = quorate.inGroup("locks").lock("another job").acquire()) {
        assertThat(other.isHeld()).isTrue();
        assertThat(sameClient.isHeld()).isTrue();
        quorate.put("key", "of the group default");
        lock.guarded().put("key", "of the group locks");
        assertThat(seen.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("of the group locks");
        assertThat(watcher).isNotNull();
      }
    }
    quorate.groups().delete("locks");
    try (var client = inGroup("locks")) {
      assertThatThrownBy(() -> client.get("key"))
          .isInstanceOf(QuorateException.class)
          .hasMessageContaining("there is no group");
    }
  }

  @Test
  void deletionOfAGroupEndsItsWatchesAndItsWaitsForLocks() throws Exception {
    quorate.groups().create("doomed");
    var name = ByteSequence.from("lock", StandardCharsets.UTF_8);
    try (var own = inGroup("doomed");
        var etcd =
            Client.builder()
                .endpoints("http://" + cluster.endpoint(1).replace("http://", ""))
                .header("quorate-group", "doomed")
                .build()) {
      var end = new CompletableFuture<QuorateException>();
      var listener =
          new WatchListener() {
            @Override
            public void onEvents(List<Event> events) {}

            @Override
            public void onEnd(QuorateException failure) {
              end.complete(failure);
            }
          };
      var _ = own.watch(Watch.of(KeyRange.prefix("key")), listener);
      var locks = etcd.getLockClient();
      locks.lock(name, own.leases().grant(Duration.ofMinutes(5)).id()).get();
      var waiter = locks.lock(name, own.leases().grant(Duration.ofMinutes(5)).id());
      Awaitility.await()
          .until(() -> own.get(Query.of(KeyRange.prefix("lock/"))).keyValues().size() == 2);

      quorate.groups().delete("doomed");

      assertThat(end.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
          .hasMessageContaining("there is no group");
      assertThatThrownBy(() -> waiter.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
          .hasMessageContaining("there is no group");
    }
  }

  @Test
  void etcdClientsNameTheGroupInTheirMetadata() throws Exception {
    quorate.groups().create("jetcd", "paxos");
    var key = ByteSequence.from("key", StandardCharsets.UTF_8);
    try (var client =
        Client.builder()
            .endpoints("http://" + cluster.endpoint(1).replace("http://", ""))
            .header("quorate-group", "jetcd")
            .build()) {
      client.getKVClient().put(key, key).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertThat(client.getKVClient().get(key).get(PATIENCE_SECONDS, TimeUnit.SECONDS).getCount())
          .isEqualTo(1);
    }
    assertThat(quorate.get("jetcd-key")).isEmpty();
    try (var client = inGroup("jetcd")) {
      assertThat(client.get("key")).isPresent();
    }
  }
}
