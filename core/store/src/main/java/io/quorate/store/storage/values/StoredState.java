package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.mvcc.Meta;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A snapshot of a [ValueLog] as it is stored: its files, and the entries of the inner engine.
///
/// A copy must not spread damage, so each record is checked as it is read. A file may have a torn
/// end or a damaged dead record, which do no harm. The records after the damage cannot be checked
/// in sequence, so [#check] reads each live value among them through its pointer.
public final class StoredState {
  /// One part of a value file, as the snapshot's files are read in order: the file's number, and
  /// the bytes that follow its previous part.
  public record FilePart(long file, List<Bytes> bytes) {}

  private final EngineView entries;
  private final Folder folder;

  /// The value files that have not been read completely yet, by number.
  private final TreeMap<Long, Meta.ValueFile> unread;

  /// For each file with damage, the position of the first record that is not intact.
  private final Map<Long, Long> intactUpTo = new TreeMap<>();

  private long position;

  /// Creates the stored state from a snapshot of a [ValueLog]. The snapshot has to stay open while
  /// this object is used.
  public StoredState(Engine.Snapshot snapshot) {
    var ofLog = (ValueView.OfSnapshot) snapshot;
    this.entries = ofLog.inner();
    this.folder = ofLog.files();
    this.unread = new TreeMap<>(Meta.valueFiles(entries));
  }

  /// The entries of the engine, with pointers in place of the values that are in files.
  public EngineView entries() {
    return entries;
  }

  /// Reads the next part of the value files, of about `bytes` bytes, in the order of the files;
  /// null after the last file.
  public @Nullable FilePart nextPart(int bytes) {
    var first = unread.firstEntry();
    if (first == null) {
      return null;
    }
    long file = first.getKey();
    long end = first.getValue().length();
    var part = intactUpTo.containsKey(file) ? List.<Bytes>of() : intactRecords(file, end, bytes);
    if (part.isEmpty()) {
      intactUpTo.putIfAbsent(file, position);
      part = List.of(unchecked(file, (int) Math.min(bytes, end - position)));
    }
    position += part.stream().mapToLong(Bytes::length).sum();
    if (position == end) {
      unread.remove(file);
      position = 0;
    }
    return new FilePart(file, part);
  }

  private List<Bytes> intactRecords(long file, long end, int bytes) {
    return Records.read(folder, file, position, end, bytes).stream()
        .takeWhile(record -> Records.isIntact(record, Records.key(record)))
        .toList();
  }

  private Bytes unchecked(long file, int count) {
    var bytes = folder.read(ValueFiles.nameOf(file), position, count);
    if (bytes.length() < count) {
      throw new Pointer(file, position, count).damage(folder);
    }
    return bytes;
  }

  /// Whether all records that were read are intact, so that no entry needs a [#check].
  public boolean isIntact() {
    return intactUpTo.isEmpty();
  }

  /// Checks the value of an entry of `REV`, after all files were read.
  ///
  /// @throws io.quorate.store.storage.engine.EngineException if the value is damaged
  public void check(Bytes key, Bytes stored) {
    var pointer = isIntact() ? null : Pointer.in(stored);
    if (pointer != null
        && pointer.position() >= intactUpTo.getOrDefault(pointer.file(), Long.MAX_VALUE)) {
      pointer.read(key, folder);
    }
  }
}
