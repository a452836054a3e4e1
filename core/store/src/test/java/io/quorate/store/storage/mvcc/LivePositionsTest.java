package io.quorate.store.storage.mvcc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.state.snapshot.StoreImage;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.memtable.Memtable;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LivePositionsTest {
  private static final int KEYS = 2_000;

  private final Engine engine = new HeapEngines().open("1");
  private final List<Long> revisions = new ArrayList<>();
  private int cursors;

  private final Engine.Snapshot counted =
      new Engine.Snapshot() {
        @Override
        public @Nullable Bytes get(Family family, Bytes key) {
          return engine.get(family, key);
        }

        @Override
        public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys) {
          return engine.getAll(family, keys);
        }

        @Override
        public Cursor cursor(Family family, Bytes from, @Nullable Bytes to) {
          cursors += family == Family.IDX ? 1 : 0;
          return engine.cursor(family, from, to);
        }

        @Override
        public void close() {}
      };

  /// Fills the engine with random puts and deletes, three in each revision.
  ///
  /// @param bump the revision rises by this much half-way
  private void fill(long bump) {
    var random = new Random(1);
    var changes = new Memtable();
    for (int i = 0; i < 3 * KEYS; i++) {
      long mod = 2 + i / 3 + (i / 3 < KEYS / 2 ? 0 : bump);
      var key = Bytes.utf8("key" + random.nextInt(KEYS));
      var version =
          random.nextInt(5) == 0 ? Version.deleted(mod, i % 3) : new Version(mod, i % 3, 2, 2, 0);
      var keyValue = KeyValues.encode(key, version, Bytes.EMPTY);
      changes.add(version.ofSize(keyValue.length()), keyValue, null);
      revisions.add(mod);
    }
    var batch = new Batch();
    changes.addTo(batch);
    engine.write(batch);
  }

  private List<Bytes> retained(long compacted, Predicate<RetainedChanges> next) {
    var all = new ArrayList<Bytes>();
    var now = new Meta.Revisions(revisions.getLast(), compacted);
    try (var changes =
        new RetainedChanges(
            new EngineKeys(counted), now, Meta.PurgeProgress.upTo(-1), 0, Keys.NEWEST)) {
      while (next.test(changes)) {
        all.add(Layout.revision(changes.mod(), changes.sub()));
      }
    }
    return all;
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 150, 1_000, 10_000})
  void slicesOfAnySizeGiveTheSameChangesAsSeeks(int capacity) {
    fill(1L << 40);
    for (long compacted :
        List.of(revisions.get(KEYS), revisions.get(2 * KEYS), revisions.getLast() + 1)) {
      var expected = retained(compacted, RetainedChanges::next);
      try (var live = new LivePositions(new EngineKeys(counted), compacted, capacity)) {
        assertThat(retained(compacted, changes -> changes.next(live))).isEqualTo(expected);
        assertThat(retained(compacted, changes -> changes.next(live)))
            .as("again")
            .isEqualTo(expected);
      }
    }
  }

  @Test
  void furtherSlicesNeedFewSeeks() {
    fill(0);
    try (var live = new LivePositions(new EngineKeys(counted), revisions.getLast(), KEYS / 4)) {
      retained(revisions.getLast(), changes -> changes.next(live));
    }
    assertThat(cursors).isBetween(3, KEYS / 10);
  }

  @Test
  void snapshotWithoutHistoryNeedsFewSeeks() {
    fill(0);
    long bumped = revisions.getLast() + 1;
    var image = new StoreImage(counted, _ -> new Meta.Revisions(bumped, bumped));
    assertThat(requireNonNull(image.next(1 << 20)).length()).isGreaterThan(10 * KEYS);
    image.close();
    assertThat(cursors).isBetween(1, KEYS / 50);
  }
}
