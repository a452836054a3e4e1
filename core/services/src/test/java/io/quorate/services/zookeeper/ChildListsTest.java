package io.quorate.services.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.zookeeper.ChildList;
import io.quorate.store.zookeeper.TreeRead;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.List;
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
  void listThatGrowsLargeIsDropped() {
    scan("/a", 10);
    scan("/a", 200_000);
    assertThat(knows("/a")).isFalse();
  }
}
