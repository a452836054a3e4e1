package io.quorate.store.state.snapshot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.ReadCounter;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.VersionSum;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The first message of a snapshot has the size of its file.
class SnapshotSizeTest {
  private static final int KEYS = 3_000;

  private final ReadCounter engine = new ReadCounter();
  private final StoreHarness store = new StoreHarness(new HeapEngines(engine), StoreLimits.DEFAULT);

  private void raiseTo(FeatureLevel level) {
    var create = StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD).getFirst();
    var raise = Command.ofNumber(DirectoryCommands.RAISE_LEVEL, level.number()).encode();
    store.entry(List.of(create, raise));
    store.flush();
  }

  private StoreSnapshot measured() {
    var snapshots = new ArrayList<StoreSnapshot>();
    store.store.snapshot(1, taken -> taken.measure(() -> snapshots.add(taken)));
    store.settle();
    return snapshots.getFirst();
  }

  /// Checks that the file is valid and has the announced size.
  private void readAndCheck(StoreSnapshot snapshot) throws MalformedException {
    var file = new WireWriter();
    var chunks = new ArrayList<StoreSnapshot.Chunk>();
    while (chunks.isEmpty() || !chunks.getLast().last()) {
      snapshot.next(chunks::add);
      store.settle();
      file.raw(chunks.getLast().bytes());
    }
    snapshot.close();
    assertThat(file.length()).isEqualTo(snapshot.size() + SnapshotFormat.TRAILER);

    var reader = new SnapshotReader();
    var content = new long[] {2 * Integer.BYTES};
    new SnapshotParts(
            part -> {
              content[0] += Integer.BYTES + part.length();
              reader.add(part);
            })
        .add(file.toBytes());
    assertThat(reader.summary().head().newest()).isEqualTo(snapshot.revision());
    assertThat(snapshot.size()).isEqualTo(content[0] + SnapshotFormat.end(content[0]).length());
  }

  private long readsToMeasure() throws MalformedException {
    store.flush();
    engine.steps = 0;
    var snapshot = measured();
    long reads = engine.steps;
    readAndCheck(snapshot);
    return reads;
  }

  @Test
  void measuringReadsNoVersion() throws Exception {
    raiseTo(FeatureLevel.REVISION_FLOOR);
    store.fill("key", KEYS);
    store.fill("key", KEYS);
    store.compact(store.store.revision());
    store.fill("key", KEYS);

    assertThat(readsToMeasure()).isLessThan(100);
  }

  @Test
  void storeOfTheLastReleaseGetsItsSumAfterTheUpgrade() throws Exception {
    raiseTo(FeatureLevel.SEPARATE_ENGINES);
    store.fill("key", KEYS);
    assertThat(readsToMeasure()).isGreaterThan(KEYS);

    store.crash("1");
    raiseTo(FeatureLevel.REVISION_FLOOR);
    store.put("later", "x");

    assertThat(readsToMeasure()).isLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void sizeIsExactAfterAnyHistory(int seed) throws Exception {
    var random = new Random(seed);
    raiseTo(FeatureLevel.REVISION_FLOOR);
    for (int step = 0; step < 40; step++) {
      store.hasRoom = random.nextBoolean();
      switch (random.nextInt(7)) {
        case 0 -> store.fill("key", 1_000 + random.nextInt(500));
        case 1 -> store.delete("key", "kez");
        case 2 -> store.compact(store.store.revision() - random.nextInt(2));
        case 3 -> store.grant(1 + step, 60);
        case 4 -> {
          store.flush();
          store.crash("1");
        }
        default -> store.put("large" + random.nextInt(3), "x".repeat(1 << random.nextInt(18)));
      }
      readAndCheck(measured());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void wrongSumFailsTheSnapshot(int error) {
    raiseTo(FeatureLevel.REVISION_FLOOR);
    store.put("a", "x");
    store.flush();
    try (var stored = store.engines.open("1")) {
      var batch = new Batch();
      var sum = requireNonNull(Meta.versionSum(stored));
      Meta.putVersionSum(batch, sum.plus(new VersionSum(0, 0, error)));
      stored.write(batch);
      stored.sync();
    }
    store.crash("1");

    var snapshot = measured();
    var damage = new ArrayList<String>();
    var chunks = new ArrayList<StoreSnapshot.Chunk>();
    snapshot.onDamage(damage::add);
    snapshot.next(chunks::add);
    store.settle();

    assertThat(chunks).isEmpty();
    assertThat(damage).singleElement().asString().contains("recorded length");
  }
}
