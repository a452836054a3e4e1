package io.quorate.spring;

import static io.quorate.test.Patience.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/// Two processes load and change the rows of a database at random, with commits and rollbacks, and
/// are killed at random times. A row is a version that only rises. No load may return a lower one
/// than the database had before that load began. Each rollback writes a negative version.
@Tag("slow")
@Tag("variants")
class CacheKillTest extends Applications {
  private static final int ROWS = 4;
  private static final int THREADS = 3;
  private static final int HITS_BETWEEN_KILLS = 100;
  private static final String WRONG = "wrong: ";

  public record Row(int id, int version) {}

  public static class Rows {
    @Cacheable(cacheNames = "rows", key = "#p0")
    public Row load(int id, Supplier<Row> query) {
      return query.get();
    }

    @Cacheable(cacheNames = "rows", key = "#p0", sync = true)
    public Row loadOnce(int id, Supplier<Row> query) {
      return query.get();
    }

    @CacheEvict(cacheNames = "rows", key = "#p0")
    public Row evict(int id, Supplier<Row> change) {
      return change.get();
    }

    @CachePut(cacheNames = "rows", key = "#p0")
    public Row put(int id, Supplier<Row> change) {
      return change.get();
    }

    @CachePut(cacheNames = "rows", key = "#result.id")
    public Row putByResult(int id, Supplier<Row> change) {
      return change.get();
    }

    @CacheEvict(cacheNames = "rows", allEntries = true)
    public Row clear(int id, Supplier<Row> change) {
      return change.get();
    }
  }

  @EnableCaching
  static class Service {
    @Bean
    Rows rows() {
      return new Rows();
    }

    @Bean
    DataSourceTransactionManager transactions(@Value("${database}") String url) {
      return new DataSourceTransactionManager(JdbcConnectionPool.create(url, "", ""));
    }
  }

  /// One thread of an instance.
  private record Worker(
      Rows rows, DataSourceTransactionManager manager, JdbcTemplate database, Random random) {
    private Row query(int id) {
      var sql = "select version from items where id = ?";
      var row = new Row(id, requireNonNull(database.queryForObject(sql, Integer.class, id)));
      pause();
      return row;
    }

    private Row update(int id, boolean commits) {
      database.update(
          "update items set version = %s where id = ?".formatted(commits ? "version + 1" : "-1"),
          id);
      return query(id);
    }

    private void pause() {
      LockSupport.parkNanos(random.nextInt(4) == 0 ? random.nextInt(30_000_000) : 2_000_000);
    }

    private <T> T inTransaction(int isolation, boolean commits, Supplier<T> work) {
      var template = new TransactionTemplate(manager);
      template.setIsolationLevel(isolation);
      return requireNonNull(
          template.execute(status -> {
            if (!commits) {
              status.setRollbackOnly();
            }
            var result = work.get();
            pause();
            return result;
          }));
    }

    private Row load(int id, Supplier<Row> query) {
      return random.nextBoolean() ? rows.load(id, query) : rows.loadOnce(id, query);
    }

    private void read(int id) {
      int oldest = query(id).version;
      var isHit = new AtomicBoolean(true);
      Supplier<Row> query =
          () -> {
            isHit.set(false);
            return query(id);
          };
      // The first query of a transaction fixes its snapshot, long before the cache miss.
      var row =
          random.nextBoolean()
              ? load(id, query)
              : inTransaction(
                  TransactionDefinition.ISOLATION_REPEATABLE_READ,
                  true,
                  () -> load(query(id).id, query));
      if (row.version < oldest) {
        System.out.println(WRONG + row + " after version " + oldest);
      } else if (isHit.get()) {
        System.out.println("hit");
      }
    }

    private Row annotated(int id, Supplier<Row> change) {
      return switch (random.nextInt(8)) {
        case 0 -> rows.clear(id, change);
        case 1 -> rows.putByResult(id, change);
        case 2, 3, 4 -> rows.put(id, change);
        default -> rows.evict(id, change);
      };
    }

    private void write(int id) {
      boolean commits = random.nextInt(3) > 0;
      int isolation = TransactionDefinition.ISOLATION_READ_COMMITTED;
      Supplier<Row> change = () -> update(id, commits);
      switch (random.nextInt(4)) {
        case 0 -> annotated(id, () -> update(id, true));
        case 1 -> annotated(id, () -> inTransaction(isolation, commits, change));
        case 2 ->
            inTransaction(
                isolation, commits, () -> load(annotated(id, change).id, () -> query(id)));
        default ->
            inTransaction(isolation, false, () -> load(update(id, false).id, () -> query(id)));
      }
    }

    void run() {
      try {
        while (true) {
          if (random.nextInt(5) == 0) {
            write(random.nextInt(ROWS));
          } else {
            read(random.nextInt(ROWS));
          }
        }
      } catch (RuntimeException e) {
        System.out.println(WRONG + e);
      }
    }
  }

  static final class Instance {
    /// Runs until it is killed, or the test's JVM has ended.
    public static void main(String[] properties) throws IOException {
      var context = application(Service.class, properties).run();
      var manager = context.getBean(DataSourceTransactionManager.class);
      var database = new JdbcTemplate(requireNonNull(manager.getDataSource()));
      for (int i = 0; i < THREADS; i++) {
        new Thread(new Worker(context.getBean(Rows.class), manager, database, new Random())::run)
            .start();
      }
      System.in.transferTo(OutputStream.nullOutputStream());
      Runtime.getRuntime().halt(1);
    }
  }

  private final List<String> faults = new CopyOnWriteArrayList<>();

  private record Running(Process process, AtomicInteger hits) {}

  private Running launch(String url) throws IOException {
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Instance.class.getName(),
                endpoints(),
                "database=" + url,
                "quorate.timeout=60s",
                "spring.cache.quorate.enabled=true",
                "spring.cache.quorate.change-timeout=1s")
            .redirectErrorStream(true)
            .start();
    var hits = new AtomicInteger();
    Consumer<String> follow =
        line -> {
          if (line.equals("hit")) {
            hits.incrementAndGet();
          } else if (line.startsWith(WRONG)) {
            faults.add(line);
          } else {
            System.out.println(line);
          }
        };
    new Thread(() -> process.inputReader().lines().forEach(follow)).start();
    return new Running(process, hits);
  }

  @Test
  void noInstanceGetsAnOldOrUncommittedValue() throws Exception {
    var server = Server.createTcpServer("-tcpPort", "0").start();
    var name = "mem:items;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    var database = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:" + name));
    database.execute("create table items (id int primary key, version int)");
    IntStream.range(0, ROWS).forEach(id -> database.update("insert into items values (?, 0)", id));
    var url = "jdbc:h2:tcp://127.0.0.1:%s/%s".formatted(server.getPort(), name);
    var instances = new ArrayList<>(List.of(launch(url), launch(url)));
    try {
      for (int kills = Boolean.getBoolean("full") ? 12 : 2; kills > 0; kills--) {
        awaitHits(instances);
        var victim = instances.remove(ThreadLocalRandom.current().nextInt(2));
        victim.process.toHandle().destroyForcibly();
        instances.add(launch(url));
      }
      awaitHits(instances);
      // No key stays held by an instance that was killed.
      for (var each : instances) {
        each.process.toHandle().destroyForcibly();
        each.process.waitFor();
      }
      var rows =
          start(Service.class, "database=" + url, "spring.cache.quorate.enabled=true")
              .getBean(Rows.class);
      for (int id = 0; id < ROWS; id++) {
        int key = id;
        var row =
            new Row(
                id,
                requireNonNull(
                    database.queryForObject(
                        "select version from items where id = ? for update", Integer.class, id)));
        assertThat(row.version).isPositive();
        soon()
            .until(() -> {
              var isHit = new AtomicBoolean(true);
              assertThat(
                      rows.load(
                          key,
                          () -> {
                            isHit.set(false);
                            return row;
                          }))
                  .isEqualTo(row);
              return isHit.get();
            });
      }
    } finally {
      instances.forEach(each -> each.process.destroyForcibly());
      server.stop();
    }
  }

  private void awaitHits(List<Running> instances) {
    instances.forEach(each -> each.hits.set(0));
    soon()
        .atMost(PATIENCE.multipliedBy(3))
        .until(() ->
            !faults.isEmpty()
                || instances.stream().allMatch(each -> each.hits.get() >= HITS_BETWEEN_KILLS));
    assertThat(faults).isEmpty();
  }
}
