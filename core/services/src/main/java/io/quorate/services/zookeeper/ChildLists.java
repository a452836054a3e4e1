package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.zookeeper.ChildList;
import io.quorate.store.zookeeper.TreeRead;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The lists of children that a tree has read last. With them, the loop answers a repeated list
/// without the storage engine. A list may be outdated, so each read compares its `pzxid`.
final class ChildLists {
  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_LIST_BYTES = MAX_BYTES / 8;

  /// The estimated heap use of a list, without its bytes.
  private static final int LIST_OVERHEAD = 200;

  /// By the path of their parent, the least recently used first.
  private final LinkedHashMap<Bytes, ChildList> lists = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  /// Those that the requests ask for. A worker may read the result.
  Map<Bytes, ChildList> askedFor(List<Packet> packets) {
    var found = new TreeMap<Bytes, ChildList>();
    for (var packet : packets) {
      if (packet.operation() instanceof Operation.GetChildren get) {
        var list = lists.get(get.path());
        if (list != null) {
          found.put(list.parent(), list);
        }
      }
    }
    return found;
  }

  void learnFrom(TreeRead.Result result) {
    if (result.outdated() != null) {
      remove(result.outdated());
    }
    result.scanned().forEach(this::add);
  }

  private void add(ChildList list) {
    remove(list.parent());
    if (sizeOf(list) <= MAX_LIST_BYTES) {
      var copy = new ChildList(list.parent().compact(), list.pzxid(), list.names());
      lists.put(copy.parent(), copy);
      bytes += sizeOf(copy);
    }
    while (bytes > MAX_BYTES) {
      remove(lists.firstEntry().getKey());
    }
  }

  private void remove(Bytes parent) {
    var list = lists.remove(parent);
    if (list != null) {
      bytes -= sizeOf(list);
    }
  }

  private static long sizeOf(ChildList list) {
    return (long) LIST_OVERHEAD + list.parent().length() + list.names().length();
  }

  void clear() {
    lists.clear();
    bytes = 0;
  }
}
