package io.quorate.services.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.ChildList;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.TreeRead;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChildListsTest {
  private final ChildLists lists = new ChildLists();

  private void scan(String parent, int bytes) {
    var list = new ChildList(Bytes.utf8(parent), 1, Bytes.of(new byte[bytes]));
    lists.learnFrom(
        new TreeRead.Result(1, 1, 1, Bytes.EMPTY, List.of(), List.of(list), List.of(), null));
  }

  private boolean knows(String parent) {
    var get = new Operation.GetChildren(Bytes.utf8(parent), false, false);
    return !lists.askedFor(List.of(new Packet(1, get, Bytes.EMPTY))).isEmpty();
  }

  @Test
  void leastRecentlyUsedListsMakeRoom() {
    scan("/idle", 100_000);
    scan("/used", 100_000);
    for (int i = 0; i < 20; i++) {
      scan("/other" + i, 100_000);
      assertThat(knows("/used")).isTrue();
    }
    assertThat(knows("/idle")).isFalse();
  }

  @Test
  void listThatAClientAcceptsNeedsOnlyOneScan() {
    scan("/a", 1_000_000);
    assertThat(knows("/a")).isTrue();
  }

  @Test
  void listThatGrowsTooLargeIsDroppedAlone() {
    scan("/small", 10);
    scan("/a", 10);
    scan("/a", 1_100_000);
    assertThat(knows("/a")).isFalse();
    assertThat(knows("/small")).isTrue();
  }

  private static final Bytes PARENT = Bytes.utf8("/lock");

  private static ChildList listOf(long pzxid, Collection<Bytes> names) {
    var out = new WireWriter();
    Jute.write(List.copyOf(names), Jute::write, out);
    return new ChildList(PARENT, pzxid, out.toBytes());
  }

  private @Nullable ChildList asked() {
    var get = new Operation.GetChildren(PARENT, false, false);
    return lists.askedFor(List.of(new Packet(1, get, Bytes.EMPTY))).get(PARENT);
  }

  private void onScanned(ChildList list) {
    lists.learnFrom(
        new TreeRead.Result(1, 1, 1, Bytes.EMPTY, List.of(), List.of(list), List.of(), null));
  }

  private void create(long zxid, String name) {
    var names = new TreeMap<>(Map.of(Bytes.utf8(name), true));
    lists.onChange(new TreeChange.Children(PARENT, zxid - 1, zxid, names));
  }

  @Test
  void changesDuringAndAfterAScanNeedNoFurtherScan() {
    assertThat(asked()).isNull();
    create(2, "b");
    create(3, "a");
    onScanned(listOf(2, List.of(Bytes.utf8("b"))));
    create(4, "c");

    assertThat(asked()).isEqualTo(listOf(4, Stream.of("a", "b", "c").map(Bytes::utf8).toList()));
  }

  @Test
  void listThatOnlyChangesIsDropped() {
    onScanned(listOf(1, List.of()));
    for (int zxid = 2; zxid < 1_000; zxid++) {
      create(zxid, "n" + zxid);
    }
    assertThat(asked()).isNull();
  }

  /// Scans end late and out of order, and entries are evicted between them.
  @Test
  void listIsAlwaysTheOneOfItsPzxid() {
    var random = new Random(1);
    var children = new TreeSet<Bytes>();
    var history = new ArrayList<>(List.of(listOf(0, children)));
    int upToDate = 0;
    for (int step = 0; step < 20_000; step++) {
      int now = history.size() - 1;
      switch (random.nextInt(20)) {
        case 0 -> lists.clear();
        case 1, 2, 3 -> onScanned(history.get(Math.max(0, now - random.nextInt(5))));
        case 4, 5, 6, 7, 8, 9, 10 -> {
          var names = new TreeMap<Bytes, Boolean>();
          for (int i = random.nextInt(3); i >= 0; i--) {
            var name = Bytes.utf8("é".repeat(random.nextInt(2)) + random.nextInt(12));
            names.put(name, !children.remove(name) && children.add(name));
          }
          history.add(listOf(now + 1, children));
          lists.onChange(new TreeChange.Children(PARENT, now, now + 1, names));
        }
        default -> {
          var list = asked();
          if (list != null) {
            assertThat(list).isEqualTo(history.get((int) list.pzxid()));
            upToDate += list.pzxid() == now ? 1 : 0;
          }
        }
      }
    }
    assertThat(upToDate).isGreaterThan(3_000);
  }
}
