package io.quorate.store.storage.groups;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineException;

/// Where one directory of a group is stored.
record Location(int group, String directory) {
  /// The start of all markers. No group has number 0.
  static final Bytes MARKERS = prefixOf(0);

  /// The value of a marker if the directory's entries are in a separate engine. Otherwise the value
  /// is empty.
  static final Bytes SEPARATE = Bytes.of(new byte[] {1});

  /// The start of the names of separate engines.
  static final String SEPARATE_NAMES = "group-";

  /// The start of the keys of all directories of a group.
  static Bytes prefixOf(int group) {
    var out = new WireWriter(Integer.BYTES);
    out.u32(group);
    return out.toBytes();
  }

  static Location ofMarker(Bytes marker) {
    try {
      var in = new WireReader(marker.from(MARKERS.length()));
      return new Location(in.u32(), in.string());
    } catch (MalformedException e) {
      throw new EngineException("the store of the groups has an invalid key", e);
    }
  }

  /// The start of its keys in the shared engine.
  Bytes prefix() {
    var out = new WireWriter(Integer.BYTES + 1 + directory.length());
    out.u32(group);
    out.string(directory);
    return out.toBytes();
  }

  Bytes marker() {
    return MARKERS.concat(prefix());
  }

  /// The directory of its separate engine.
  String separateName() {
    return SEPARATE_NAMES + group + "-" + directory;
  }
}
