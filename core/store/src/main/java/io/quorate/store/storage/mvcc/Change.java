package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/// One change of a key: a put or a delete.
///
/// @param before the previous change of the key in the same memtable; null if this is the first
/// @param superseded only for the first: the live version before it; null if there was none
public record Change(
    Bytes key,
    Version version,
    Bytes keyValue,
    @Nullable Change before,
    @Nullable Version superseded) {

  /// The last of these changes up to a revision; null if there is none.
  public @Nullable Change upTo(long revision) {
    var change = this;
    while (change != null && change.version.mod() > revision) {
      change = change.before;
    }
    return change;
  }

  /// The live version before this revision; null if there was none.
  public @Nullable Version versionBefore(long revision) {
    var change = this;
    while (change.before != null && change.before.version.mod() >= revision) {
      change = change.before;
    }
    var last = change.before == null ? change.superseded : change.before.version;
    return last == null || last.isDelete() ? null : last;
  }

  /// The change that created this version; null if it is not one of these.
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
