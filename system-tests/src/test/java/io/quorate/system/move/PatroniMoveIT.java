package io.quorate.system.move;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.etcd.Database;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Patroni moves into a group under load, and is not restarted.
@Tag(Programs.TAG)
class PatroniMoveIT {
  @Test
  @Timeout(1_800)
  void primaryStays() throws Exception {
    var databases = new ArrayList<Database>();
    try (var move = new Move("move-patroni", "3.5", 3, "patroni")) {
      var certificates = move.useTls();
      move.start();
      for (var name : List.of("first", "second")) {
        databases.add(new Database(name, move.directory, move.oldEndpoints(), certificates));
        databases.getLast().await("select pg_is_in_recovery()", name.equals("first") ? "f" : "t");
      }
      var primary = databases.getFirst();
      primary.sql("create table orders (id int)");
      var started = primary.sql("select pg_postmaster_start_time()");
      var leader = leaderKey(move);
      var isOver = new AtomicBoolean();
      var load = new FutureTask<>(() -> insertUntil(isOver, primary));
      new Thread(load).start();
      try (var _ = move.follow()) {
        move.cutOver().success();
        // Longer than the TTL of the primary's lease, so only renewals at Quorate can keep its key.
        Awaitility.await()
            .during(Duration.ofSeconds(40))
            .atMost(PATIENCE.multipliedBy(3))
            .pollInterval(Duration.ofSeconds(2))
            .until(() -> leaderKey(move).equals(leader));
      } finally {
        isOver.set(true);
      }

      databases.getLast().await("select count(*) from orders", String.valueOf(load.get()));
      assertThat(primary.sql("select pg_postmaster_start_time()")).isEqualTo(started);
      assertThat(move.etcdctl("member", "list").success())
          .contains(move.oldEndpoints().split(",", -1))
          .doesNotContain(move.cluster.endpoint(1));
      var line = move.etcdctlLine("get", "--prefix", "/service/");
      line.command()
          .replaceAll(word ->
              word.startsWith("--endpoints")
                  ? "--endpoints=https://" + move.cluster.endpoint(1)
                  : word);
      assertThat(Cluster.run(line).success()).as("the group default").isEmpty();
    } finally {
      for (var database : databases) {
        database.kill();
      }
    }
  }

  private static int insertUntil(AtomicBoolean isOver, Database primary) throws Exception {
    int rows = 0;
    while (!isOver.get()) {
      primary.sql("insert into orders values (1); select pg_sleep(0.2)");
      rows++;
    }
    return rows;
  }

  /// Returns Patroni's leader key as JSON, with its revisions and its lease.
  private static String leaderKey(Move move) throws Exception {
    return move.etcdctl("get", "/service/shop/leader", "-w=json")
        .success()
        .replaceFirst(".*\"kvs\"", "");
  }
}
