package io.quorate.services.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.Worker;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.groups.GroupEngines;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the memory that the stores of a node share.
class KvStoresTest {
  private static final int GROUPS = 50;
  private static final int KEYS = 100;
  private static final int LIMIT = 256 << 10;

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final Worker worker = (task, then) -> tasks.addAll(List.of(task, then));
  private final KvStores opener =
      new KvStores(
          new StorePorts(new HeapEngines(), worker, worker),
          new GroupEngines(new HeapEngines()),
          new StoreLimits(LIMIT, LIMIT, 0, 1024, 1 << 20, 1 << 20, 1000),
          (group, store) -> {});
  private final List<KvStore> stores =
      IntStream.range(2, 2 + GROUPS)
          .mapToObj(group -> opener.open(group, "1", DiskRoom.UNLIMITED))
          .toList();

  @BeforeEach
  void settle() {
    while (!tasks.isEmpty()) {
      tasks.removeFirst().run();
    }
  }

  private static Bytes put(int key) {
    var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key + "k".repeat(400)));
    return Command.of(KeyCommands.PUT, Bytes.of(request.build().toByteArray())).encode();
  }

  private static boolean isCached(KvStore store) {
    return store.isReady(List.of(put(0)), false, () -> {});
  }

  @Test
  void cachesOfTheLeastRecentlyUsedGroupsAreEmptied() {
    for (var store : stores) {
      for (int key = 0; key < KEYS; key++) {
        store.apply(put(key), false);
      }
      store.onEntryApplied(new Point(1, 1), () -> Bytes.EMPTY);
      store.flush();
      settle();
    }

    assertThat(stores.stream().filter(KvStoresTest::isCached).toList())
        .hasSizeBetween(2, LIMIT / (KEYS * 400))
        .contains(stores.getLast());
    assertThat(stores.getFirst().digest()).isEqualTo(stores.getLast().digest());
  }

  @Test
  void groupsShareTheMemoryForMemtablesWhileTheStorageHangs() {
    var taken = stores.stream().map(KvStoresTest::fill).toList();

    assertThat(taken).allMatch(keys -> keys > 0);
    assertThat(taken.stream().mapToInt(Integer::intValue).sum()).isLessThan(LIMIT / 400 + GROUPS);
    settle();
    assertThat(fill(stores.getLast())).isEqualTo(taken.getFirst());
  }

  /// @return the number of keys that the store takes without a flush
  private static int fill(KvStore store) {
    int keys = 0;
    while (store.hasRoom(put(keys), false, () -> {})) {
      store.apply(put(keys++), false);
    }
    return keys;
  }
}
