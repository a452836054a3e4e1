package io.quorate.store.values;

import io.quorate.base.Bytes;
import io.quorate.store.engine.Batch;
import io.quorate.store.engine.Engine;
import io.quorate.store.engine.Engine.Family;
import io.quorate.store.values.ValueFiles.Value;
import java.util.ArrayList;
import java.util.List;

/// Copies the live values of a file to the newest one, in steps. After a crash, it starts again and
/// finds the copied values dead.
final class Evacuation {
  private record Found(Pointer place, Bytes record) {}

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
    var stored =
        engine.getAll(Family.REV, found.stream().map(each -> Records.key(each.record)).toList());
    var live = new ArrayList<Value>();
    var pointers = new ArrayList<Pointer>();
    for (int i = 0; i < found.size(); i++) {
      var each = found.get(i);
      if (each.place.equals(Pointer.in(stored.get(i)))) {
        var key = Records.key(each.record).compact();
        if (!Records.isIntact(each.record, key)) {
          throw Records.damage(file, each.place.position()); // the copy would get a valid checksum
        }
        live.add(new Value(key, Records.value(each.record)));
        pointers.add(each.place);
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
    long first = left < Records.HEAD ? Long.MAX_VALUE : Records.length(read(Records.HEAD));
    if (first > Math.min(left, Integer.MAX_VALUE)) {
      throw Records.damage(file, position);
    }
    var rest = read((int) Math.clamp(bytes, first, left));
    var found = new ArrayList<Found>();
    while (rest.length() >= Records.HEAD && Records.length(rest) <= rest.length()) {
      int length = (int) Records.length(rest);
      found.add(new Found(new Pointer(file, position, length), rest.slice(0, length)));
      position += length;
      rest = rest.from(length);
    }
    return found;
  }

  private Bytes read(int count) {
    var bytes = engine.folder().read(ValueFiles.nameOf(file), position, count);
    if (bytes.length() < count) {
      throw Records.damage(file, position);
    }
    return bytes;
  }
}
