package io.quorate.store.etcd.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.Version;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReadCheckTest {
  private final TreeMap<Bytes, Long> mods = new TreeMap<>();
  private final StoreView state;

  ReadCheckTest() {
    var store = new StoreHarness();
    for (var key : List.of("g", "b", "e", "d", "bb", "h")) {
      store.put(key, "1");
      mods.put(Bytes.utf8(key), store.store.revision());
    }
    store.flush();
    state = StoreView.of(store.engines.open("1"));
  }

  private static Bytes drawKey(Random random) {
    return Bytes.utf8(Character.toString('a' + random.nextInt(9)));
  }

  @Test
  void overlappingRangesAreEachComparedWithTheirOwnKeys() {
    var random = new Random(1);
    for (int round = 0; round < 5_000; round++) {
      var reads = new ArrayList<SeenRange>();
      boolean isUnchanged = true;
      for (int left = 1 + random.nextInt(4); left > 0; left--) {
        var key = drawKey(random);
        var end =
            List.of(Bytes.EMPTY, Bytes.utf8("\0"), drawKey(random), drawKey(random))
                .get(random.nextInt(4));
        var found = new SeenRange(key, end, 0, 0).keys().select(mods).values();
        long revision = random.nextInt(3) == 0 ? 1 + random.nextInt(7) : 7;
        int surplus = random.nextInt(8) == 0 ? 1 : 0;
        reads.add(new SeenRange(key, end, found.size() + surplus, revision));
        isUnchanged &= surplus == 0 && found.stream().allMatch(mod -> mod <= revision);
      }
      assertThat(ReadCheck.of(reads, state.keys(), state.revisions()).isUnchanged())
          .as("%s", reads)
          .isEqualTo(isUnchanged);
    }
  }

  /// The check must not keep the keys that it scans, because ten thousand long keys would not fit
  /// into the heap.
  @Test
  void scannedKeysAreNotKept() {
    var all = new SeenRange(Bytes.utf8("a"), Bytes.utf8("z"), mods.size(), 7);
    var given = new ArrayList<WeakReference<Bytes>>();
    var stored = state.keys().walk(all.keys(), Keys.NEWEST);
    var walk =
        new Keys.Walk() {
          @Override
          public boolean next() {
            return stored.next();
          }

          @Override
          public Bytes key() {
            var copy = Bytes.of(stored.key().toArray());
            given.add(new WeakReference<>(copy));
            return copy;
          }

          @Override
          public Version version() {
            return stored.version();
          }

          @Override
          public void close() {
            stored.close();
            System.gc();
            assertThat(given.getFirst().get()).isNull();
          }
        };
    var keys =
        (Keys)
            Proxy.newProxyInstance(
                Keys.class.getClassLoader(), new Class<?>[] {Keys.class}, (_, _, _) -> walk);

    assertThat(ReadCheck.of(List.of(all), keys, state.revisions()).isUnchanged()).isTrue();
  }
}
