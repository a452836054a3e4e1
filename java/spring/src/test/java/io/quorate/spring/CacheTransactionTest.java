package io.quorate.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.SharedCache;
import io.r2dbc.h2.H2ConnectionConfiguration;
import io.r2dbc.h2.H2ConnectionFactory;
import io.r2dbc.spi.ConnectionFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/// Two instances share a cache and a real database. The first makes the changes. The second reads
/// right before and right after each commit, before any callback of Spring has run.
@Tag("slow")
class CacheTransactionTest extends Applications {
  private static final String NAME = "mem:prices;DB_CLOSE_DELAY=-1";
  private static final DataSource SOURCE = new DriverManagerDataSource("jdbc:h2:" + NAME, "sa", "");
  private static final ConnectionFactory CONNECTIONS =
      new H2ConnectionFactory(
          H2ConnectionConfiguration.builder().url(NAME).username("sa").password("").build());
  private static final JdbcTemplate DATABASE = new JdbcTemplate(SOURCE);
  private static final String SELECT = "select price from prices";
  private static final String RAISE = "update prices set price = price + 1";

  private static volatile Runnable aroundCommit = () -> {};

  private final List<String> wrongAnswers = new CopyOnWriteArrayList<>();
  private int tests;
  private Instance north;
  private Instance south;

  private record Instance(
      Prices prices,
      Cache cache,
      QuorateClient client,
      PlatformTransactionManager manager,
      TransactionalOperator reactive) {}

  private static int stored() {
    return requireNonNull(DATABASE.queryForObject(SELECT, Integer.class));
  }

  private static int raise() {
    DATABASE.update(RAISE);
    return stored();
  }

  private static Mono<Integer> storedLater() {
    return DatabaseClient.create(CONNECTIONS).sql(SELECT).mapValue(Integer.class).one();
  }

  private static Mono<Integer> raiseLater() {
    return DatabaseClient.create(CONNECTIONS).sql(RAISE).then().then(storedLater());
  }

  public static class Prices {
    @Cacheable(cacheNames = "prices", key = "'tea'")
    public Integer load(Supplier<Integer> query) {
      return query.get();
    }

    @Cacheable(cacheNames = "prices", key = "'tea'", sync = true)
    public Integer loadOnce(Supplier<Integer> query) {
      return query.get();
    }

    @CacheEvict(cacheNames = "prices", key = "'tea'")
    public Integer evict(Supplier<Integer> change) {
      return change.get();
    }

    @CacheEvict(cacheNames = "prices", key = "'tea'", beforeInvocation = true)
    public Integer evictFirst(Supplier<Integer> change) {
      return change.get();
    }

    @CacheEvict(cacheNames = "prices", allEntries = true)
    public Integer clear(Supplier<Integer> change) {
      return change.get();
    }

    @CachePut(cacheNames = "prices", key = "'tea'")
    public Integer put(Supplier<Integer> change) {
      return change.get();
    }

    @CachePut(cacheNames = "prices", key = "#result > 0 ? 'tea' : 'rum'")
    public Integer putByResult(Supplier<Integer> change) {
      return change.get();
    }

    @Caching(
        put = @CachePut(cacheNames = "prices", key = "'tea'", unless = "#result > 0"),
        evict = @CacheEvict(cacheNames = "others", key = "'tea'"))
    public Integer putUnless(Supplier<Integer> change) {
      return change.get();
    }

    @CacheEvict(cacheNames = "prices", key = "'tea'", condition = "#result > 0")
    public Integer evictIf(Supplier<Integer> change) {
      return change.get();
    }

    @CacheEvict(cacheNames = "prices", key = "#p0.get()")
    public Integer evictNamed(AtomicReference<String> product, Supplier<Integer> change) {
      product.set("tea");
      return change.get();
    }

    @CachePut(cacheNames = "prices", key = "'tea'")
    public CompletableFuture<Integer> putFuture(Supplier<Integer> change) {
      return CompletableFuture.supplyAsync(change, work -> new Thread(work).start());
    }

    @CachePut(cacheNames = "prices", key = "'tea'")
    public Mono<Integer> putMono(Mono<Integer> change) {
      return change;
    }

    @CacheEvict(cacheNames = "prices", allEntries = true, beforeInvocation = true)
    public Flux<Integer> clearFlux(Mono<Integer> change) {
      return change.flux();
    }

    @Transactional("blocking")
    @CacheEvict(cacheNames = "prices", key = "#p0")
    public void raiseInOwnTransaction(String product) {
      raise();
    }

    @Transactional("blocking")
    @CacheEvict(cacheNames = "prices", key = "'tea'")
    public Integer evictInOwnTransaction(Supplier<Integer> change) {
      return change.get();
    }

    @Transactional(value = "blocking", propagation = Propagation.NOT_SUPPORTED)
    @CacheEvict(cacheNames = "prices", key = "'tea'")
    public Integer evictOutsideTransactions(Supplier<Integer> change) {
      return change.get();
    }

    @Cacheable(cacheNames = "prices", key = "'tea'")
    public Mono<Integer> loadLater() {
      return storedLater();
    }

    @Cacheable(cacheNames = "prices", key = "'tea'", sync = true)
    public Mono<Integer> loadOnceLater() {
      return storedLater();
    }

    @CacheEvict(cacheNames = "prices", key = "'tea'")
    public Mono<Integer> evictLater() {
      return raiseLater();
    }

    @CacheEvict(cacheNames = "prices", allEntries = true, beforeInvocation = true)
    public Flux<Integer> clearFirstLater() {
      return raiseLater().flux();
    }

    @CachePut(cacheNames = "prices", key = "'tea'")
    public Mono<Integer> putLater() {
      return raiseLater();
    }

    @Transactional("reactive")
    @CachePut(cacheNames = "prices", key = "'tea'")
    public Mono<Integer> putInOwnTransactionLater() {
      return raiseLater();
    }
  }

  static class Shop {
    @Bean
    Prices prices() {
      return new Prices();
    }

    @Bean
    @SuppressWarnings("serial")
    DataSourceTransactionManager blocking() {
      return new DataSourceTransactionManager(SOURCE) {
        @Override
        protected void doCommit(DefaultTransactionStatus status) {
          aroundCommit.run();
          super.doCommit(status);
          aroundCommit.run();
        }
      };
    }

    @Bean
    @SuppressWarnings("serial")
    R2dbcTransactionManager reactive() {
      return new R2dbcTransactionManager(CONNECTIONS) {
        @Override
        protected Mono<Void> doCommit(
            TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
          Mono<Void> read = Mono.fromRunnable(aroundCommit);
          return read.then(super.doCommit(manager, status)).then(read);
        }
      };
    }
  }

  @EnableCaching(order = 0)
  @EnableTransactionManagement(order = 1)
  static class CacheOutside extends Shop {}

  @EnableCaching(order = 1)
  @EnableTransactionManagement(order = 0)
  static class CacheInside extends Shop {}

  private Instance instance(Class<?> beans, String... more) {
    var properties = new ArrayList<>(List.of(more));
    properties.add("spring.cache.quorate.enabled=true");
    properties.add("spring.cache.quorate.lookup-timeout=30s");
    properties.add("quorate.namespace=" + tests + "/");
    var context = start(beans, properties.toArray(String[]::new));
    return new Instance(
        context.getBean(Prices.class),
        requireNonNull(context.getBean(CacheManager.class).getCache("prices")),
        context.getBean(QuorateClient.class),
        context.getBean(PlatformTransactionManager.class),
        TransactionalOperator.create(context.getBean(ReactiveTransactionManager.class)));
  }

  @BeforeEach
  void begin() {
    tests++;
    wrongAnswers.clear();
    DATABASE.execute("drop table if exists prices; create table prices (price int) as select 100");
    north = instance(CacheOutside.class);
    south = instance(CacheOutside.class);
    aroundCommit = this::readElsewhere;
  }

  private void readElsewhere() {
    CompletableFuture.runAsync(
            () -> {
              int cached = south.prices.load(CacheTransactionTest::stored);
              if (cached != stored()) {
                wrongAnswers.add("%s instead of %s".formatted(cached, stored()));
              }
            })
        .join();
  }

  /// Asserts that no read has returned a wrong value, and that the key is cached again.
  private void assertRight(Object step) {
    readElsewhere();
    assertThat(wrongAnswers).as("%s", step).isEmpty();
    assertThat(south.prices.load(() -> -1)).as("a hit after %s", step).isEqualTo(stored());
  }

  private void inTransaction(int propagation, Consumer<TransactionStatus> work) {
    var template = new TransactionTemplate(north.manager);
    template.setPropagationBehavior(propagation);
    template.executeWithoutResult(work);
  }

  private void inTransaction(Consumer<TransactionStatus> work) {
    inTransaction(TransactionDefinition.PROPAGATION_REQUIRED, work);
  }

  private Supplier<Integer> raiseInTransaction(boolean commits) {
    return () ->
        requireNonNull(
            new TransactionTemplate(north.manager)
                .execute(status -> {
                  if (!commits) {
                    status.setRollbackOnly();
                  }
                  return raise();
                }));
  }

  private Map<String, Consumer<Supplier<Integer>>> annotatedChanges() {
    var prices = north.prices;
    return Map.of(
        "evict", prices::evict,
        "evict first", prices::evictFirst,
        "evict if", prices::evictIf,
        "evict a key that the method sets",
            each -> prices.evictNamed(new AtomicReference<>(), each),
        "clear", prices::clear,
        "put", prices::put,
        "put unless", prices::putUnless,
        "put by result", prices::putByResult);
  }

  private Map<String, Consumer<Supplier<Integer>>> puts() {
    var prices = north.prices;
    return Map.of(
        "put",
        prices::put,
        "put by result",
        prices::putByResult,
        "future",
        each -> prices.putFuture(each).join(),
        "mono",
        each -> prices.putMono(Mono.fromSupplier(each)).block());
  }

  private Map<String, Consumer<Supplier<Integer>>> allMethods() {
    var all = new TreeMap<>(annotatedChanges());
    all.putAll(puts());
    all.put("flux", each -> north.prices.clearFlux(Mono.fromSupplier(each)).blockLast());
    return all;
  }

  /// An instance that is cut off can still write to the database late, even in a transaction, so
  /// the keys that it changes must not return to the cache. Only a commit that has not begun is
  /// prevented.
  @Test
  void keysStayOutWhileTheirInstanceIsCutOff() {
    Supplier<Integer> write =
        () -> {
          north.client.close();
          return raiseBetweenReads();
        };
    Supplier<Integer> writeOutside = () -> CompletableFuture.supplyAsync(write).join();
    var changes = new TreeMap<String, Runnable>();
    for (var name : allMethods().keySet()) {
      changes.put(name, () -> requireNonNull(allMethods().get(name)).accept(write));
    }
    changes.put("own transaction", () -> north.prices.evictInOwnTransaction(write));
    changes.put("outside its transaction", () -> north.prices.evictInOwnTransaction(writeOutside));
    changes.put(
        "suspended transaction",
        () -> inTransaction(status -> north.prices.evictOutsideTransactions(write)));
    changes.put(
        "reactive operator",
        () -> north.prices.putMono(north.reactive.transactional(Mono.fromSupplier(write))).block());
    changes.put(
        "right before the commit",
        () ->
            inTransaction(status -> {
              north.prices.evict(CacheTransactionTest::raise);
              cutOffAtTheCommit();
            }));
    changes.put(
        "right before a reactive commit",
        () ->
            Mono.defer(north.prices::evictLater)
                .then(Mono.fromRunnable(this::cutOffAtTheCommit))
                .as(north.reactive::transactional)
                .block());

    changes.forEach((name, change) -> {
      closeApplications();
      begin();
      var unused = catchThrowable(change::run); // the eviction after the method may fail
      assertThat(stored()).as(name).isEqualTo(name.equals("own transaction") ? 100 : 101);
      assertThat(wrongAnswers).as(name).isEmpty();
    });
  }

  private void cutOffAtTheCommit() {
    aroundCommit =
        () -> {
          north.client.close();
          readElsewhere();
        };
  }

  @Test
  void changeOfADeadInstanceEndsAfterItsLeaseAndTheTimeToLive() {
    var dying = instance(CacheOutside.class, "spring.cache.quorate.time-to-live=1s");
    var unused =
        catchThrowable(() ->
            dying.prices.clear(() -> {
              dying.client.close();
              return raise();
            }));
    south.prices.load(CacheTransactionTest::stored);
    assertThat(south.cache.get("tea")).isNull();

    soon()
        .until(() -> {
          south.prices.load(CacheTransactionTest::stored);
          return south.cache.get("tea") != null;
        });
    assertRight("the timeout");
  }

  private Stream<KeyValue> ownerKeys() {
    return other.get(Query.of(KeyRange.prefix(tests + "/"))).keyValues().stream()
        .filter(each -> each.key().toString().endsWith("-owner"));
  }

  @ParameterizedTest
  @CsvSource({"time-to-live=1m, 70", "change-timeout=1500ms, 12", "change-timeout=-1, 0"})
  void changeTimeoutSetsTheLease(String property, long seconds) {
    instance(CacheOutside.class, "spring.cache.quorate." + property)
        .prices
        .evict(() -> {
          long lease = ownerKeys().findAny().orElseThrow().lease();
          assertThat(lease == 0 ? 0 : other.leases().status(lease, false).granted())
              .isEqualTo(seconds);
          return 0;
        });
    assertThat(ownerKeys()).isEmpty();
  }

  /// Revokes the lease of the open change, and waits until its owner has noticed that.
  private int loseLease() {
    long lease = ownerKeys().findAny().orElseThrow().lease();
    var probe = ((SharedCache<?>) north.cache.getNativeCache()).change();
    probe.evict("probe");
    other.leases().revoke(lease);
    soon().until(() -> catchThrowable(probe::confirm) != null);
    probe.close();
    return 0;
  }

  @Test
  void instanceThatHasLostItsLeaseRollsBack() {
    List<Runnable> transactions =
        List.of(
            () -> north.prices.evictInOwnTransaction(() -> raise() + loseLease()),
            () -> inTransaction(status -> north.prices.evict(() -> raise() + loseLease())),
            () ->
                Mono.defer(north.prices::evictLater)
                    .then(Mono.fromSupplier(this::loseLease))
                    .as(north.reactive::transactional)
                    .block());
    for (var each : transactions) {
      assertThatThrownBy(each::run).hasStackTraceContaining("lease");
      assertThat(stored()).isEqualTo(100);
      assertRight(each);
    }
  }

  @Test
  void loadInATransactionIsStoredAfterTheCommit() {
    aroundCommit = () -> {};
    for (var load : loads()) {
      north.cache.get("tea");
      north.cache.evict("tea");
      inTransaction(status -> {
        assertThat(load.get()).isEqualTo(100);
        assertThat(CompletableFuture.supplyAsync(() -> south.cache.get("tea")).join()).isNull();
      });
      assertThat(south.cache.get("tea", Integer.class)).isEqualTo(100);
    }
  }

  @Test
  void valueFromASnapshotThatIsOlderThanAChangeIsNotStored() {
    var all = new ArrayList<>(loads());
    all.add(() -> north.prices.put(() -> stored()));
    var snapshots = new TransactionTemplate(north.manager);
    snapshots.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
    aroundCommit = () -> {};
    for (var load : all) {
      snapshots.executeWithoutResult(status -> {
        int old = stored();
        CompletableFuture.runAsync(() -> south.prices.evict(() -> raise())).join();
        assertThat(load.get()).isEqualTo(old);
      });
      assertRight(load);
    }
  }

  @Test
  void commitOfAnotherManagerDoesNotShareWhatTheOuterTransactionSees() {
    var inner = new PseudoTransactionManager();
    ThreadTransactions.listenTo(inner, ((SharedCache<?>) north.cache.getNativeCache())::now);
    north.cache.get("tea");
    inTransaction(outer -> {
      raise();
      new TransactionTemplate(inner).execute(status -> north.prices.load(() -> stored()));
      outer.setRollbackOnly();
    });
    assertRight("the rollback");
  }

  @Test
  void keyFromTheResultClearsTheCacheOnlyOutsideOfATransaction() {
    north.cache.put("rum", 1);
    inTransaction(status -> north.prices.putByResult(() -> raise()));
    assertThat(south.cache.get("rum")).isNotNull();
    assertThat(south.cache.get("tea", Integer.class)).isEqualTo(101);

    inTransaction(outer ->
        north.prices.putByResult(() -> {
          inTransaction(TransactionDefinition.PROPAGATION_REQUIRES_NEW, inner -> raise());
          return 102;
        }));
    assertThat(south.cache.get("rum")).isNull();
    assertRight("a commit before the result was known");
  }

  @Test
  void putIsDroppedByALaterEvictionOrARollbackToASavepoint() {
    inTransaction(status -> {
      north.prices.put(() -> raise());
      north.prices.evict(() -> raise());
    });
    assertRight("the eviction");
    inTransaction(status -> {
      var savepoint = status.createSavepoint();
      north.prices.put(() -> raise());
      status.rollbackToSavepoint(savepoint);
    });
    assertRight("the savepoint");
  }

  private int raiseBetweenReads() {
    readElsewhere();
    int price = raise();
    readElsewhere();
    return price;
  }

  private List<Runnable> changes() {
    var all = new ArrayList<Runnable>();
    annotatedChanges().values().forEach(each -> all.add(() -> each.accept(() -> raise())));
    all.add(() -> north.cache.put("tea", raise()));
    all.add(() -> north.cache.evict(raise() > 0 ? "tea" : ""));
    all.add(() -> {
      north.cache.clear();
      raise();
    });
    return all;
  }

  private List<Supplier<Integer>> loads() {
    return List.of(
        () -> north.prices.load(() -> stored()),
        () -> north.prices.loadOnce(() -> stored()),
        () -> requireNonNull(north.cache.get("tea", () -> stored())));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyItsTransactionSeesAChangeBeforeTheCommit(boolean commits) {
    for (var change : changes()) {
      inTransaction(status -> {
        change.run();
        loads().forEach(load -> assertThat(load.get()).isEqualTo(stored()));
        readElsewhere();
        if (!commits) {
          status.setRollbackOnly();
        }
      });
      assertRight(change);
    }
  }

  @Test
  void valueThatATransactionHasLoadedIsNotShared() {
    inTransaction(status -> {
      raise();
      loads().forEach(load -> assertThat(load.get()).isEqualTo(101));
      assertThat(north.cache.get("tea")).isNull();
      readElsewhere();
      status.setRollbackOnly();
    });
    assertRight("the rollback");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void transactionWithinAMethodIsFollowed(boolean commits) {
    annotatedChanges()
        .forEach((name, change) -> {
          change.accept(raiseInTransaction(commits));
          assertRight(name);
        });
  }

  @Test
  void changeInAutoCommitModeIsFollowed() {
    allMethods()
        .forEach((name, change) -> {
          change.accept(this::raiseBetweenReads);
          assertRight(name);
        });
  }

  @Test
  void changeOfAMethodThatThenFailsIsFollowed() {
    Supplier<Integer> failing =
        () -> {
          throw new IllegalStateException("failed at " + raiseBetweenReads());
        };
    allMethods()
        .forEach((name, change) -> {
          assertThatThrownBy(() -> change.accept(failing)).hasMessageContaining("failed at");
          assertRight(name);
        });
  }

  @Test
  void reactiveMethodWithAnOperatorIsFollowed() {
    north.prices.putMono(north.reactive.transactional(raiseLater())).block();
    assertRight("the commit");
  }

  @Test
  void statementThatOutlastsItsCancellationIsFollowed() throws InterruptedException {
    var sent = new CountDownLatch(1);
    var call = north.prices.putMono(Mono.create(sink -> sent.countDown())).subscribe();
    sent.await();
    call.dispose();
    Thread.sleep(500);
    raiseBetweenReads();
    assertThat(wrongAnswers).isEmpty();
    soon().until(() -> south.prices.load(() -> stored()).equals(south.prices.load(() -> -1)));
  }

  @Test
  void putInAutoCommitModeIsStoredUnlessAnotherChangeOverlaps() {
    puts()
        .forEach((name, put) -> {
          put.accept(() -> raise());
          assertThat(south.cache.get("tea", Integer.class)).as(name).isEqualTo(stored());

          put.accept(() -> {
            int older = raise();
            south.prices.put(() -> raise());
            return older;
          });
          assertRight(name + " around another one");

          south.prices.evict(() -> {
            put.accept(() -> raise());
            return raiseBetweenReads();
          });
          assertRight(name + " within another change");
        });
  }

  @Test
  void loadWithItsOwnTransactionIsStoredUnlessThatRollsBack() {
    aroundCommit = () -> {};
    north.prices.load(raiseInTransaction(false));
    north.prices.loadOnce(raiseInTransaction(false));
    assertThat(south.cache.get("tea")).isNull();

    north.prices.load(raiseInTransaction(true));
    assertThat(south.cache.get("tea", Integer.class)).isEqualTo(101);
  }

  @Test
  void putThatALaterCommitHasOvertakenIsNotStored() {
    aroundCommit = () -> {};
    north.prices.putByResult(() -> {
      int older = raiseInTransaction(true).get();
      CompletableFuture.runAsync(() -> south.prices.evict(() -> raise())).join();
      return older;
    });
    assertRight("both commits");
  }

  @Test
  void orderOfTheInterceptorsDoesNotMatter() {
    for (var prices : List.of(north.prices, instance(CacheInside.class).prices)) {
      prices.raiseInOwnTransaction("tea");
      assertRight("a blocking method");
      prices.putInOwnTransactionLater().block();
      assertRight("a reactive method");
    }
    assertThat(stored()).isEqualTo(104);
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        TransactionDefinition.PROPAGATION_NESTED,
        TransactionDefinition.PROPAGATION_REQUIRES_NEW
      })
  void innerAndOuterTransactionEndInAnyWay(int propagation) {
    for (int rollbacks = 0; rollbacks < 4; rollbacks++) {
      boolean innerRollsBack = rollbacks % 2 == 1;
      boolean outerRollsBack = rollbacks >= 2;
      inTransaction(outer -> {
        inTransaction(
            propagation,
            inner -> {
              north.prices.put(() -> raise());
              if (innerRollsBack) {
                inner.setRollbackOnly();
              }
            });
        loads().forEach(load -> assertThat(load.get()).isEqualTo(stored()));
        readElsewhere();
        if (outerRollsBack) {
          outer.setRollbackOnly();
        }
      });
      assertRight(rollbacks);
    }
  }

  @Test
  void endOfAnInnerTransactionDoesNotEndTheChangeOfTheOuterOne() {
    inTransaction(outer -> {
      north.prices.evict(() -> raise());
      inTransaction(TransactionDefinition.PROPAGATION_REQUIRES_NEW, inner -> north.cache.clear());
      inTransaction(
          TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
          none -> loads().forEach(load -> assertThat(load.get()).isEqualTo(100)));
    });
    assertRight("the outer commit");
  }

  @Test
  void putIfAbsentStoresAtOnceAndARollbackEvicts() {
    inTransaction(status -> {
      north.cache.putIfAbsent("rolled back", 1);
      status.setRollbackOnly();
    });
    inTransaction(status -> {
      inTransaction(
          TransactionDefinition.PROPAGATION_NESTED,
          inner -> {
            north.cache.putIfAbsent("nested", 1);
            inner.setRollbackOnly();
          });
      north.cache.putIfAbsent("evicted", 1);
      assertThat(north.cache.putIfAbsent("kept", 1)).isNull();
      assertThat(requireNonNull(north.cache.putIfAbsent("kept", 2)).get()).isEqualTo(1);
      CompletableFuture.runAsync(
              () -> {
                assertThat(south.cache.putIfAbsent("kept", 3)).isNotNull();
                south.cache.evict("evicted");
              })
          .join();
    });

    assertThat(List.of("rolled back", "nested", "evicted", "kept"))
        .filteredOn(key -> south.cache.get(key) != null)
        .containsExactly("kept");
  }

  @Test
  void putIfAbsentDoesNotWaitForTheCallersOwnChange() {
    inTransaction(status -> {
      north.prices.evict(() -> raise());
      assertThat(north.cache.putIfAbsent("tea", stored())).isNull();
      assertThat(north.cache.putIfAbsent("tea", -1)).isNotNull();
    });
    assertRight("the commit");
    north.prices.clear(() -> north.cache.putIfAbsent("tea", raise()) == null ? 0 : 1);
    assertRight("the method");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reactiveTransactionIsFollowed(boolean commits) {
    var prices = north.prices;
    List<Supplier<Mono<Integer>>> changes =
        List.of(prices::evictLater, prices::putLater, () -> prices.clearFirstLater().last());
    for (var change : changes) {
      int before = stored();
      var seen =
          north.reactive.execute(status -> {
            if (!commits) {
              status.setRollbackOnly();
            }
            return change
                .get()
                .then(Mono.defer(prices::loadLater))
                .doOnNext(price -> readElsewhere());
          });
      assertThat(seen.blockLast()).isEqualTo(before + 1);
      assertRight(change);
    }
  }

  @Test
  void valueThatAReactiveTransactionHasLoadedIsNotShared() {
    for (var load :
        List.<Supplier<Mono<Integer>>>of(north.prices::loadLater, north.prices::loadOnceLater)) {
      north.cache.clear();
      north
          .reactive
          .execute(status -> {
            status.setRollbackOnly();
            return raiseLater().then(Mono.defer(load));
          })
          .blockLast();
      assertRight(load);
    }
  }
}
