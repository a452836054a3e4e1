package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.wire.Jute;
import java.util.ArrayDeque;
import java.util.SortedMap;

/// The children of a znode. The list is valid in each state in which the znode has this `pzxid`.
///
/// @param names the names in the encoding of a reply, sorted as bytes
public record ChildList(Bytes parent, long pzxid, Bytes names) {
  /// Returns a copy of this list after some children were created or deleted.
  ///
  /// @param changed for each of those children, whether it exists now
  public ChildList with(SortedMap<Bytes, Boolean> changed, long newPzxid) {
    var out = new WireWriter(names.length() + 64);
    var unmerged = new ArrayDeque<>(changed.entrySet());
    int count = 0;
    out.u32(0);
    var rest = names.from(Integer.BYTES);
    while (!rest.isEmpty() || !unmerged.isEmpty()) {
      var name = rest.isEmpty() ? null : rest.slice(Integer.BYTES, rest.asByteBuffer().getInt());
      var change = unmerged.peekFirst();
      int order = name == null ? 1 : change == null ? -1 : name.compareTo(change.getKey());
      if (name != null && order <= 0) {
        rest = rest.from(Integer.BYTES + name.length());
      }
      if (order >= 0) {
        var merged = unmerged.removeFirst();
        name = merged.getValue() ? merged.getKey() : null;
      }
      if (name != null) {
        Jute.write(name, out);
        count++;
      }
    }
    out.u32At(0, count);
    return new ChildList(parent, newPzxid, out.toBytes());
  }
}
