package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/// One change of a key: a put or a delete.
///
/// @param before the previous change of the key in the same memtable; null if this is the first
/// @param superseded the live version before this change, or null if there was none. It is set only
///   in the key's first change in the memtable
public record Change(
    Bytes key,
    Version version,
    Bytes keyValue,
    @Nullable Change before,
    @Nullable Version superseded) {

  /// The last change up to a revision, among this one and its predecessors; null if there is none.
  public @Nullable Change upTo(long revision) {
    var change = this;
    while (change != null && change.version.mod() > revision) {
      change = change.before;
    }
    return change;
  }

  /// Returns the key's live version just before the given revision; null if there was none.
  public @Nullable Version versionBefore(long revision) {
    var change = this;
    while (change.before != null && change.before.version.mod() >= revision) {
      change = change.before;
    }
    var last = change.before == null ? change.superseded : change.before.version;
    return last == null || last.isDelete() ? null : last;
  }

  /// Searches this change and the earlier changes of its key for the one that created the version
  /// `sought`; null if there is none.
  public @Nullable Change of(Version sought) {
    var change = upTo(sought.mod());
    while (change != null
        && change.version.mod() == sought.mod()
        && change.version.sub() > sought.sub()) {
      change = change.before;
    }
    return change != null && change.version.isAt(sought.mod(), sought.sub()) ? change : null;
  }
}
