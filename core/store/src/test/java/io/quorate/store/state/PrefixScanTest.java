package io.quorate.store.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.space.PrefixTally;
import io.quorate.store.storage.space.PrefixTally.Result;
import io.quorate.store.storage.space.PrefixTally.Size;
import io.quorate.store.zookeeper.TreeKeys;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PrefixScanTest {
  private static final int STEP = PrefixScan.STEP_ENTRIES;

  /// The column family of each read that the engine has received.
  private final List<Object> families = new ArrayList<>();

  private int nexts;
  private int openSnapshots;

  private final StoreHarness harness =
      new StoreHarness(
          Engines.class.cast(observed(Engines.class, new HeapEngines())), StoreLimits.DEFAULT);
  private final List<Result> results = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();
  private boolean isAbandoned;

  private Object observed(Class<?> type, Object real) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, arguments) -> {
          switch (method.getName()) {
            case "get", "getAll", "cursor" -> families.add(arguments[0]);
            case "next" -> nexts++;
            case "snapshot" -> openSnapshots++;
            case "close" -> openSnapshots -= type == Engine.Snapshot.class ? 1 : 0;
            default -> {}
          }
          var result = method.invoke(real, arguments);
          var returned = method.getReturnType();
          boolean reads =
              EngineView.class.isAssignableFrom(returned) || returned == EngineView.Cursor.class;
          return reads ? observed(returned, result) : result;
        });
  }

  private void start(GroupKind kind, String prefix, char separator, int limit) {
    var scan = new PrefixScan(kind, Bytes.of(prefix.getBytes(ISO_8859_1)), (byte) separator, limit);
    harness.store.reads().prefixScans().run(scan, () -> isAbandoned, results::add, failures::add);
  }

  private void start() {
    start(GroupKind.PLAIN, "", '/', 10);
  }

  private Result measure(GroupKind kind, String prefix, char separator, int limit) {
    start(kind, prefix, separator, limit);
    harness.settle();
    assertThat(failures).isEmpty();
    return results.removeLast();
  }

  private Result measure(String prefix) {
    return measure(GroupKind.PLAIN, prefix, '/', 10);
  }

  /// Runs one task of the reader, and returns the number of entries that it has passed.
  private int step() {
    nexts = 0;
    assertThat(harness.reader.work()).isTrue();
    assertThat(openSnapshots).as("snapshots between steps").isZero();
    harness.reader.handOver();
    return nexts;
  }

  private void fill(int keys) {
    harness.fill("k/", keys);
    harness.flush();
  }

  private static String name(Size size) {
    return new String(size.prefix().toArray(), ISO_8859_1);
  }

  private static List<String> names(List<Size> sizes) {
    return sizes.stream().map(PrefixScanTest::name).toList();
  }

  private long counted() {
    return harness.store.disk().space().countedBytes();
  }

  @Test
  void ranksPrefixesOfAnyDepthByBytesAndByKeys() {
    harness.fill("/registry/events/a/", 30);
    harness.fill("/registry/events/b/", 20);
    harness.put("/registry/pods/a/web", "x".repeat(20_000));
    harness.put("/registry/pods/a/db", "x".repeat(10_000));

    var result = measure(GroupKind.PLAIN, "", '/', 5);

    assertThat(names(result.byBytes()))
        .containsExactly(
            "/registry/",
            "/registry/pods/a/",
            "/registry/pods/a/web",
            "/registry/pods/a/db",
            "/registry/events/");
    assertThat(result.byKeys())
        .extracting(size -> name(size) + " " + size.keys())
        .containsExactly(
            "/registry/ 52",
            "/registry/events/ 50",
            "/registry/events/a/ 30",
            "/registry/events/b/ 20",
            "/registry/pods/a/ 2");
    assertThat(result.total().liveBytes()).isEqualTo(counted());

    var below = measure("/registry/e");
    assertThat(below.total().keys()).isEqualTo(50);
    assertThat(names(below.byKeys())).hasSize(3).startsWith("/registry/events/");
    assertThat(measure("/none").total().bytes()).isZero();
  }

  @Test
  void historyCountsApartUntilItIsCompacted() {
    harness.put("a/changed", "x".repeat(5_000));
    harness.put("a/changed", "x".repeat(1_000));
    harness.put("a/deleted", "x".repeat(3_000));
    harness.delete("a/deleted");
    long revision = harness.put("b", "").revision();

    var before = measure("a/").total();
    assertThat(before.keys()).isEqualTo(1);
    assertThat(before.liveBytes()).isBetween(1_064L, 1_100L);
    assertThat(before.oldVersions()).isEqualTo(3);
    assertThat(before.historyBytes()).isBetween(8_192L, 8_300L);
    assertThat(measure("").total().bytes()).isEqualTo(counted());

    harness.compact(revision);
    harness.finish();
    assertThat(measure("a/").total())
        .isEqualTo(new Size(before.prefix(), 1, before.liveBytes(), 0, 0));
  }

  @Test
  void keysOfADeleteThatIsNotWrittenYetAreHistory() {
    harness.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    fill(3_000);
    harness.hasRoom = false;
    harness.delete("k/", "k0");

    var total = measure("").total();

    assertThat(harness.store.disk().hasPendingDeletes()).isTrue();
    assertThat(total).isEqualTo(new Size(Bytes.EMPTY, 0, 0, 3_000, counted()));
  }

  /// The alphabet has the bytes that the index escapes, and those next to the separator.
  @Test
  void binaryKeysGiveTheSameSumsAsRanges() {
    var random = new Random(1);
    var alphabet = "\0\1./0\u00ff";
    var keys = new TreeSet<String>();
    for (int i = 0; i < 2 * STEP; i++) {
      var key = new StringBuilder();
      random
          .ints(1 + random.nextInt(6), 0, alphabet.length())
          .forEach(at -> key.append(alphabet.charAt(at)));
      keys.add(key.toString());
      harness.put(key.toString(), "v".repeat(random.nextInt(50)));
    }

    for (var prefix : List.of("", "\0", "\u00ff", "/\0", "\u00ff\u00ff")) {
      var all = measure(GroupKind.PLAIN, prefix, '/', 100_000);
      assertThat(all.total().keys())
          .isEqualTo(keys.stream().filter(key -> key.startsWith(prefix)).count());
      assertThat(names(all.byBytes())).doesNotHaveDuplicates();
      for (var size : all.byKeys()) {
        var name = name(size);
        assertThat(size.keys()).isEqualTo(keys.subSet(name, name + "\uffff").size());
      }
      assertThat(measure(prefix).byBytes())
          .isEqualTo(
              all.byBytes().stream()
                  .sorted(Comparator.comparingLong(size -> -size.bytes()))
                  .limit(10)
                  .toList());
    }
    assertThat(measure("").total().bytes()).isEqualTo(counted());
  }

  @Test
  void keysWithoutTheSeparatorAppearThemselves() {
    harness.put("user:1", "x".repeat(100));
    harness.put("user:12", "");

    assertThat(names(measure("").byBytes())).containsExactly("user:1", "user:12");
    assertThat(measure("").byKeys()).isEmpty();
    assertThat(names(measure(GroupKind.PLAIN, "", ':', 10).byKeys())).containsExactly("user:");
  }

  @Test
  void hugeKeysAreCutAndEndAStepEarly() {
    var start = "/".repeat(PrefixScan.STEP_BYTES / 2);
    for (int i = 0; i < 6; i++) {
      harness.put(start + i, "");
    }
    harness.flush();

    start();

    assertThat(List.of(step(), step(), step(), step())).containsExactly(0, 2, 2, 2);
    assertThat(names(results.getFirst().byBytes()))
        .containsExactly("/".repeat(PrefixTally.MAX_NAME));
    assertThat(results.getFirst().byKeys().getFirst().keys()).isEqualTo(6);
  }

  @Test
  void stepsAreBoundedAndReadNoValue() {
    fill(2 * STEP);
    for (int i = 0; i < STEP + 10; i++) {
      harness.put("one", "value");
    }
    harness.flush();
    families.clear();

    start();

    assertThat(List.of(step(), step(), step(), step(), step()))
        .as("also within the history of one key")
        .containsExactly(0, STEP, STEP, STEP, 10);
    assertThat(families).contains(Engine.Family.IDX).doesNotContain(Engine.Family.REV);
    assertThat(results.getFirst().total().keys()).isEqualTo(2 * STEP + 1);
    assertThat(results.getFirst().total().oldVersions()).isEqualTo(STEP + 9);
  }

  @Test
  void otherReadsRunBetweenStepsAndWritesAreNotFlushedForThem() {
    fill(3 * STEP);
    fill(0); // the next entry loads the cache, which would take steps of the reader later
    start();
    step();
    var others = new ArrayList<Boolean>();
    harness.store.reads().history(1, _ -> true, others::add);
    step();
    step();
    assertThat(others).hasSize(1);

    harness.fill("later", 1);
    step();
    step();
    assertThat(results).hasSize(1);
    assertThat(harness.store.isFlushed()).isFalse();
  }

  @Test
  void abandonedScansStopAndMakeRoomForOthers() {
    fill(3 * STEP);
    for (int i = 0; i <= PrefixScans.MAX_RUNNING; i++) {
      start();
    }
    assertThat(failures).containsExactly(Failure.TOO_MANY_REQUESTS);
    for (int i = 0; i < PrefixScans.MAX_RUNNING; i++) {
      step();
    }

    isAbandoned = true;
    nexts = 0;
    harness.settle();

    assertThat(nexts).isEqualTo(PrefixScans.MAX_RUNNING * STEP);
    assertThat(results).isEmpty();
    assertThat(failures).hasSize(PrefixScans.MAX_RUNNING + 1);
    isAbandoned = false;
    failures.clear();
    assertThat(measure("").total().keys()).isEqualTo(3 * STEP);
  }

  @Test
  void scanEndsWhenItsReplicaMoves() {
    fill(3 * STEP);
    start();
    step();

    harness.store.markMoved();
    harness.store.delete();
    harness.settle();
    start();

    assertThat(failures).containsExactly(Failure.REPLICA_MOVED, Failure.REPLICA_MOVED);
    assertThat(results).isEmpty();
  }

  /// The test writes the keys of znodes directly, because only their names and sizes matter.
  @Test
  void treeHasPathsThatIncludeAllKeysOfTheirZnodes() {
    var paths = new ArrayList<>(List.of("/a", "/a-b", "/a/-x", "/a/q", "/stat", "/stat/a"));
    for (int i = 0; i < STEP; i++) {
      paths.add("/a/q/" + i);
    }
    for (var path : paths) {
      harness.put(path, "data");
      harness.put(TreeKeys.stat(Bytes.utf8(path)).toUtf8(), "stat");
      harness.put(TreeKeys.sweep(Bytes.utf8(path)).toUtf8(), "");
    }
    long ofZnodes = counted();
    harness.put(TreeKeys.session(1).toUtf8(), "");

    var tree = measure(GroupKind.TREE, "", ':', 100_000);

    assertThat(tree.total()).isEqualTo(new Size(Bytes.utf8("/"), paths.size(), ofZnodes, 0, 0));
    assertThat(names(tree.byBytes()))
        .doesNotHaveDuplicates()
        .containsAll(paths)
        .hasSize(paths.size() + 3)
        .startsWith("/a/", "/a/q/");
    long ofQueue = 0;
    for (var head : List.of("", "stat", "sweep")) {
      ofQueue += measure(head + "/a/q/").total().bytes();
    }
    var queue = new Size(Bytes.utf8("/a/q/"), STEP, ofQueue, 0, 0);
    assertThat(tree.byKeys()).contains(queue);
    assertThat(measure(GroupKind.TREE, "a/q/", '/', 1).total()).isEqualTo(queue);
    assertThat(measure(GroupKind.TREE, "/a//", '/', 1).byBytes()).isEmpty();
  }
}
