package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The files of an engine on the heap: one for each family, with its keys and values.
final class HeapExport implements Engine.Export {
  private final HeapEngines.Medium medium;
  private final TreeMap<String, Bytes> unread = new TreeMap<>();

  HeapExport(HeapEngines.Medium medium, EngineView state) {
    this.medium = medium;
    for (var family : Engine.Family.values()) {
      var out = new WireWriter();
      try (var cursor = state.cursor(family, Bytes.EMPTY, null)) {
        for (; cursor.isValid(); cursor.next()) {
          out.bytes(cursor.key());
          out.bytes(cursor.value());
        }
      }
      if (out.length() > 0) {
        unread.put(family.name(), out.toBytes());
      }
    }
  }

  /// Reads the keys and values back from the files of a [HeapExport].
  static Batch entriesOf(Folder files) {
    var entries = new Batch();
    for (var name : files.list()) {
      var in = new WireReader(files.read(name, 0, (int) files.length(name)));
      try {
        while (in.remaining() > 0) {
          entries.put(Engine.Family.valueOf(name), in.bytes().compact(), in.bytes().compact());
        }
      } catch (MalformedException e) {
        throw EngineException.damage("the file %s is incomplete".formatted(name));
      }
    }
    return entries;
  }

  @Override
  public @Nullable Part next(int bytes) {
    medium.onRead();
    var file = unread.pollFirstEntry();
    if (file == null) {
      return null;
    }
    var rest = file.getValue();
    if (rest.length() > bytes) {
      unread.put(file.getKey(), rest.from(bytes));
    }
    return new Part(file.getKey(), rest.slice(0, Math.min(bytes, rest.length())));
  }

  @Override
  public void close() {}
}
