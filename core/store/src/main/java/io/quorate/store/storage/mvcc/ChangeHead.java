package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.EngineView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stored change without its value.
///
/// @param escaped the change's key, escaped as in `IDX`
/// @param isInFile whether its value is in a file, and was not read
public record ChangeHead(Bytes escaped, Version version, boolean isInFile) {
  /// How many bytes of a stored change are read to find its key. That is enough for all but very
  /// long keys.
  private static final int HEAD_BYTES = 512;

  /// Reads the change at a cursor over `REV`. If the value is in a value file, only its first bytes
  /// (the head) are read.
  ///
  /// The checksum of a head cannot be verified, and a damaged key could make a purge delete the
  /// history of another key. So the key in the head is trusted only if the index lists this change
  /// under that key. Otherwise the whole value is read.
  ///
  /// @param index a cursor over `IDX`, which is moved
  public static ChangeHead at(EngineView.Cursor changes, EngineView.Cursor index) {
    long mod = Layout.mod(changes.key());
    int sub = Layout.sub(changes.key());
    var head = changes.valueHead(HEAD_BYTES);
    if (head.length() < changes.valueLength()) {
      var escaped = Layout.escaped(KeyValues.keyInHead(head));
      var version = indexed(escaped, mod, sub, index);
      if (version != null) {
        return new ChangeHead(escaped, version, true);
      }
    }
    var keyValue = changes.value();
    var stored = KeyValues.ofStored(keyValue);
    return new ChangeHead(
        Layout.escaped(KeyValues.key(keyValue)),
        new Version(mod, sub, stored.create(), stored.version(), stored.lease(), stored.size()),
        false);
  }

  /// Returns the version that the change at `mod` and `sub` gave a key, according to the index;
  /// null if that change was not a change of this key.
  private static @Nullable Version indexed(
      Bytes escaped, long mod, int sub, EngineView.Cursor index) {
    for (var entry : List.of(Layout.newest(escaped), Layout.history(escaped, mod, sub))) {
      index.seek(entry);
      if (index.isValid() && index.key().equals(entry)) {
        var version = Version.ofStored(index.value());
        if (version.isAt(mod, sub)) {
          return version;
        }
      }
    }
    return null;
  }
}
