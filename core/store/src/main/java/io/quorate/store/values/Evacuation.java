package io.quorate.store.values;

import io.quorate.base.Bytes;
import io.quorate.store.engine.Batch;
import io.quorate.store.engine.Engine;
import io.quorate.store.engine.Engine.Family;
import io.quorate.store.engine.EngineException;
import io.quorate.store.mvcc.Layout;
import io.quorate.store.values.ValueFiles.Value;
import java.util.ArrayList;
import java.util.List;

/// Copies the live values of a file to the newest one, in steps. After a crash, it starts again and
/// finds the copied values dead.
final class Evacuation {
  /// A value in the file.
  private record Found(long position, Value value) {}

  private final Engine engine;
  private final ValueFiles files;
  private final long file;
  private long position;

  Evacuation(Engine engine, ValueFiles files, long file) {
    this.engine = engine;
    this.files = files;
    this.file = file;
    files.seal(file);
  }

  boolean isDone() {
    return !files.isLive(file);
  }

  /// @param bytes how much of the file to read; more if one value is larger
  void step(int bytes) {
    var found = next(bytes);
    var stored = engine.getAll(Family.REV, found.stream().map(each -> each.value.key()).toList());
    var live = new ArrayList<Value>();
    var pointers = new ArrayList<Pointer>();
    for (int i = 0; i < found.size(); i++) {
      var each = found.get(i);
      var pointer = Pointer.in(stored.get(i));
      if (pointer != null && pointer.file() == file && pointer.position() == each.position) {
        pointer.verified(each.value.bytes()); // the copy gets a new checksum
        live.add(each.value);
        pointers.add(pointer);
      }
    }
    if (!live.isEmpty()) {
      var batch = new Batch();
      files.append(live, batch);
      files.release(pointers, batch);
      engine.write(batch);
    }
  }

  /// Reads at least one record. As the file has a live value, there must be one.
  private List<Found> next(int bytes) {
    long left = files.length(file) - position;
    long first = left < ValueFiles.HEAD ? Long.MAX_VALUE : recordLength(read(ValueFiles.HEAD));
    if (first > Math.min(left, Integer.MAX_VALUE)) {
      throw damage();
    }
    var rest = read((int) Math.clamp(bytes, first, left));
    var found = new ArrayList<Found>();
    while (rest.length() >= ValueFiles.HEAD && recordLength(rest) <= rest.length()) {
      int length = (int) recordLength(rest);
      var key = rest.slice(0, Layout.REVISION_LENGTH).compact();
      var value = rest.slice(ValueFiles.HEAD, length - ValueFiles.HEAD);
      found.add(new Found(position + ValueFiles.HEAD, new Value(key, value)));
      position += length;
      rest = rest.from(length);
    }
    return found;
  }

  private static long recordLength(Bytes record) {
    int value = record.slice(Layout.REVISION_LENGTH, Integer.BYTES).asByteBuffer().getInt();
    return ValueFiles.HEAD + Integer.toUnsignedLong(value);
  }

  private Bytes read(int count) {
    var bytes = engine.folder().read(ValueFiles.nameOf(file), position, count);
    if (bytes.length() < count) {
      throw damage();
    }
    return bytes;
  }

  private EngineException damage() {
    return EngineException.damage(
        "the store cannot be read: %s has a damaged record at or before byte %s"
            .formatted(ValueFiles.nameOf(file), position));
  }
}
