package io.quorate.consensus;

import java.util.List;

/// A record that a protocol needs after a crash. Each record is atomic. After a crash, any prefix
/// of the records may be left.
public interface JournalRecord {
  /// Whether the record holds a term, vote, promise, ballot or epoch. Later messages must wait
  /// until such a record is durable.
  boolean holdsSends();

  /// The entries of the record. For a decided index, the latest record with that index holds the
  /// decided value.
  List<Entry> entries();
}
