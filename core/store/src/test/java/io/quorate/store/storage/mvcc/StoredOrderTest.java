package io.quorate.store.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Keys.Found;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredOrderTest {
  private static Found at(long mod, int sub) {
    return new Found(Bytes.EMPTY, new Version(mod, sub, 1, 1, 0));
  }

  @Test
  void unreadValuesAreSortedByRevisionAndPosition() {
    long floor = 1L << 61;
    var cached = new Found(Bytes.EMPTY, at(1, 0).version(), Bytes.utf8("cached"));
    var found = List.of(at(floor + 9, 0), cached, at(floor, 127), at(floor + 1, 0), at(floor, 2));
    assertThat(StoredOrder.ofUnread(found)).containsExactly(4, 2, 3, 0);
  }

  @Test
  void versionsThatAreTooFarApartToBePackedAreAllRead() {
    assertThat(StoredOrder.ofUnread(List.of(at(1L << 61, 5), at(2, 0), at(7, 1))))
        .containsExactlyInAnyOrder(0, 1, 2);
  }
}
