package io.quorate.store.storage.groups;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineException;

/// Where one directory of a group is stored.
record Location(int group, String directory) {
  /// The common prefix of all directory markers in the shared engine. It is the prefix of group 0,
  /// a number that no group has.
  static final Bytes MARKERS = prefixOf(0);

  /// The value of a marker if the directory's entries are in a separate engine. Otherwise the value
  /// is empty.
  static final Bytes SEPARATE = Bytes.of(new byte[] {1});

  /// The prefix of the names of separate engines.
  static final String SEPARATE_NAMES = "group-";

  /// Returns the key prefix that all directories of a group have in the shared engine.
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

  /// Returns the prefix of this directory's keys in the shared engine.
  Bytes prefix() {
    var out = new WireWriter(Integer.BYTES + 1 + directory.length());
    out.u32(group);
    out.string(directory);
    return out.toBytes();
  }

  Bytes marker() {
    return MARKERS.concat(prefix());
  }

  /// Returns the name of the directory that holds the separate engine for this location.
  String separateName() {
    return SEPARATE_NAMES + group + "-" + directory;
  }
}
