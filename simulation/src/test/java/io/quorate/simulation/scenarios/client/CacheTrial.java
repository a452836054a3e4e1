package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.CompactionRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.cache.Reading;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.faults.Faults;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.keys.ClientProgram;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Programs that cache the rows of a database, under faults. A row is its version. A writer raises
/// the version, and then evicts, replaces or clears. Loaders are slow, and programs pause.
///
/// Each hit must have at least the version whose eviction had returned before the lookup began,
/// less the maximum age of the program's level. Evictions of the program itself count at once.
final class CacheTrial {
  private static final long MAX_AGE = 400 * MILLISECOND;

  /// The time that a slow clock can lose within the maximum age of a cached value.
  private static final long DRIFT = MAX_AGE * Profile.MAX_DRIFT_PPM / 1_000_000 + MILLISECOND;

  private static final int THREADS = 3;

  /// Room for three of the four rows.
  private static final long LOCAL_BYTES = 800;

  private static final class Row {
    final String key;
    long version = 1;

    /// The version that no hit may fall below, from each time on.
    final TreeMap<Long, Long> floors = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    /// Versions of puts without an answer. Such a put may take effect at any later time.
    final Set<Long> uncertain = new TreeSet<>();

    Row(String key) {
      this.key = key;
    }
  }

  /// @param ownFloors the versions of its own evictions, by key
  private record Program(CacheInstance cache, long maxAge, Map<String, Long> ownFloors) {}

  private final Scenario scenario;
  private final Random random;
  private final List<Row> rows = Stream.of("a", "b", "c", "d").map(Row::new).toList();
  private final List<Program> programs = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  int localHits;
  int remoteHits;
  int storedLoads;
  int rejectedLoads;

  CacheTrial(Scenario scenario, long seed) {
    this.scenario = scenario;
    this.random = new Random(seed);
    scenario.begin();
    scenario.serve();
    for (long maxAge : new long[] {0, MAX_AGE, MAX_AGE}) {
      var hosts = new ArrayList<>(scenario.world.hosts());
      Collections.rotate(hosts, programs.size() + (int) (seed % 3));
      var level = maxAge == 0 ? ReadLevel.LINEARIZABLE : CacheInstance.bounded(maxAge);
      long life = programs.size() == 1 ? 1 : 30;
      var cache = new CacheInstance(scenario.client(hosts), View.DEFAULT, level, life, LOCAL_BYTES);
      programs.add(new Program(cache, maxAge == 0 ? 0 : maxAge + DRIFT, new TreeMap<>()));
    }
  }

  void run(long nanos) {
    rows.forEach(this::writeLater);
    for (int i = 0; i < THREADS; i++) {
      programs.forEach(this::readLater);
    }
    for (long end = now() + nanos; now() < end; ) {
      scenario.world.run(random.nextLong(3 * SECOND));
      assertThat(violations).isEmpty();
      strike();
    }
  }

  private long now() {
    return scenario.world.timeline().now();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void strike() {
    var client = any(programs).cache.client;
    var node = new Fault.Who.Numbered(random.nextInt(3));
    var way = any(List.of(Fault.Way.values()));
    long length = random.nextLong(4 * SECOND);
    var faults = new Faults(scenario.world);
    switch (random.nextInt(8)) {
      case 0, 1 -> client.pause(length);
      case 2 -> client.network().silence(any(scenario.world.hosts()), way, length);
      case 3 -> {
        client.network().cutOff(length);
        client.network().reset();
        programs.getFirst().cache.client.after(length / 2, this::compact);
      }
      case 4 -> faults.strike(new Fault.Pause(node, length));
      case 5 -> faults.strike(new Fault.Isolate(node, way, length));
      case 6 -> faults.strike(new Fault.Crash(node, 0, SimulatedDisk.Loss.NOTHING, length));
      default -> client.network().reset();
    }
  }

  private void compact() {
    var probe = RangeRequest.newBuilder().setKey(ClientProgram.bytes("none")).build();
    var task = programs.getFirst().cache.client.core().begin(View.DEFAULT);
    task.read(KVGrpc.getRangeMethod(), probe)
        .handle(
            found ->
                task.write(
                    KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder()
                        .setRevision(found.getHeader().getRevision())
                        .build()),
            why -> {});
  }

  private void writeLater(Row row) {
    var program = any(programs);
    program.cache.client.after(random.nextLong(2 * SECOND), () -> write(program, row));
  }

  private void write(Program program, Row row) {
    long version = ++row.version;
    Promise<Done> written =
        switch (random.nextInt(8)) {
          case 0 -> program.cache.clear();
          case 1, 2, 3 -> put(program, row);
          default -> program.cache.evict(row.key);
        };
    written.handle(
        done -> {
          row.floors.put(now(), version);
          program.ownFloors.put(row.key, version);
        },
        why -> {});
    written.whenEnded(() -> writeLater(row));
  }

  private static Promise<Done> put(Program program, Row row) {
    long version = row.version;
    var written = program.cache.put(row.key, version);
    written.handle(
        done -> {},
        why -> {
          if (why.effect() != CallError.Effect.NONE) {
            row.uncertain.add(version);
          }
        });
    return written;
  }

  private void readLater(Program program) {
    program.cache.client.after(random.nextLong(80 * MILLISECOND), () -> read(program, any(rows)));
  }

  private void read(Program program, Row row) {
    long floor =
        Math.max(
            row.floors.lowerEntry(now() - program.maxAge).getValue(),
            program.ownFloors.getOrDefault(row.key, 0L));
    var lookup = program.cache.lookup(row.key);
    boolean isLocal = lookup.hasEnded();
    lookup.handle(
        found -> {
          var version = CacheInstance.numberIn(found);
          if (version == null) {
            load(program, row, found);
            return;
          }
          localHits += isLocal ? 1 : 0;
          remoteHits += isLocal ? 0 : 1;
          if (version < floor && !row.uncertain.contains(version)) {
            violations.add(
                "at %s ms, program %s has a %s hit of version %s of row %s, but %s is evicted"
                    .formatted(
                        now() / MILLISECOND,
                        programs.indexOf(program),
                        isLocal ? "local" : "remote",
                        version,
                        row.key,
                        floor - 1));
          }
        },
        why -> {});
    lookup.whenEnded(() -> readLater(program));
  }

  /// Reads the row at once, and stores it up to eight seconds later.
  private void load(Program program, Row row, Reading<Long> miss) {
    long version = row.version;
    long time = random.nextLong(random.nextBoolean() ? 8 * SECOND : 300 * MILLISECOND);
    program.cache.client.after(
        time,
        () ->
            program
                .cache
                .store(miss, version)
                .handle(
                    isStored -> {
                      storedLoads += isStored ? 1 : 0;
                      rejectedLoads += isStored ? 0 : 1;
                    },
                    why -> {}));
  }
}
