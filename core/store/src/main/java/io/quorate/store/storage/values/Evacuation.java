package io.quorate.store.storage.values;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.values.ValueFiles.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies the live values of a value file to another file, in steps. After a crash the copying
/// starts again, and skips the values that were already copied, because they are dead in the old
/// file.
///
/// The evacuation walks over the file's records. If a damaged length field ends that walk, it
/// searches all of `REV` for the remaining pointers into the file. So damage stops the node only if
/// it is in a live value.
final class Evacuation {
  /// How many entries of `REV` one step examines when it searches for pointers into the value file.
  private static final int SEARCH_STEP = 4_096;

  private final Engine engine;
  private final ValueFiles files;
  private final long file;
  private final List<Value> live = new ArrayList<>();
  private final List<Pointer> pointers = new ArrayList<>();
  private long position;

  /// The key from which the evacuation continues to search the family `REV` for pointers into the
  /// value file. It is null while the evacuation still walks over the file's own records.
  private @Nullable Bytes searchFrom;

  Evacuation(Engine engine, ValueFiles files, long file) {
    this.engine = engine;
    this.files = files;
    this.file = file;
    files.seal(file);
  }

  long file() {
    return file;
  }

  boolean isDone() {
    return !files.isLive(file);
  }

  /// Copies the next live values out of the file.
  ///
  /// @param bytes how much of the file to read; more if one value is larger
  void step(int bytes) {
    if (searchFrom == null) {
      walk(bytes);
    } else {
      search(searchFrom, bytes);
    }
    if (!live.isEmpty()) {
      var batch = new Batch();
      files.append(ValueFiles.Tail.EVACUATED, live, batch);
      files.release(pointers, batch);
      engine.write(batch);
      live.clear();
      pointers.clear();
    }
  }

  private void walk(int bytes) {
    var records = Records.read(engine.folder(), file, position, files.length(file), bytes);
    if (records.isEmpty()) {
      searchFrom = Bytes.EMPTY;
    }
    var stored = engine.getAll(Family.REV, records.stream().map(Records::key).toList()).iterator();
    for (var record : records) {
      var place = new Pointer(file, position, record.length());
      if (place.equals(Pointer.in(stored.next()))) {
        var key = Records.key(record).compact();
        if (!Records.isIntact(record, key)) {
          // A damaged record must not be copied, because the copy would get a valid checksum and so
          // hide the damage.
          throw place.damage(engine.folder());
        }
        live.add(new Value(key, Records.value(record)));
        pointers.add(place);
      }
      position += record.length();
    }
  }

  private void search(Bytes from, int bytes) {
    try (var cursor = engine.cursor(Family.REV, from, null)) {
      long taken = 0;
      for (int i = 0; cursor.isValid() && i < SEARCH_STEP && taken < bytes; i++) {
        var pointer = Pointer.in(cursor.value());
        if (pointer != null && pointer.file() == file) {
          live.add(new Value(cursor.key(), pointer.read(cursor.key(), engine.folder())));
          pointers.add(pointer);
          taken += pointer.length();
        }
        cursor.next();
      }
      if (cursor.isValid()) {
        searchFrom = cursor.key();
      } else {
        require(taken > 0, "%s has live bytes, but no pointer to them", ValueFiles.nameOf(file));
      }
    }
  }
}
