package io.quorate.server.rocksdb;

import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine.Family;

/// Encodes batches in RocksDB's log format, so that each batch needs one native call instead of one
/// per change.
///
/// | bytes | what |
/// | --- | --- |
/// | 8 | sequence number, filled in by RocksDB |
/// | 4, little-endian | number of changes |
/// | each change | kind, number of the column family, key and value with their lengths |
///
/// Source: the comment at the top of RocksDB's `db/write_batch.cc`.
final class RocksBatch {
  private static final int SEQUENCE = 8;
  private static final int REMOVE_FROM_FAMILY = 4;
  private static final int PUT_INTO_FAMILY = 5;

  /// The maximum number of bytes that one change takes in an encoded batch, apart from its key and
  /// value.
  private static final int CHANGE = 16;

  private final int meta;
  private final int revisions;
  private final int index;

  /// Creates an encoder of write batches, given RocksDB's ids of the three column families.
  RocksBatch(int meta, int revisions, int index) {
    this.meta = meta;
    this.revisions = revisions;
    this.index = index;
  }

  private int numberOf(Family family) {
    return switch (family) {
      case META -> meta;
      case REV -> revisions;
      case IDX -> index;
    };
  }

  byte[] encode(Batch batch) {
    long size = 2 * SEQUENCE;
    for (var change : batch.changes()) {
      var value = change.value();
      size += CHANGE + change.key().length() + (value == null ? 0 : value.length());
    }
    var out = new WireWriter(Math.toIntExact(size));
    out.zeros(SEQUENCE);
    out.u32(Integer.reverseBytes(batch.changes().size()));
    for (var change : batch.changes()) {
      var value = change.value();
      out.u8(value == null ? REMOVE_FROM_FAMILY : PUT_INTO_FAMILY);
      out.varint(numberOf(change.family()));
      out.bytes(change.key());
      if (value != null) {
        out.bytes(value);
      }
    }
    return out.toBytes().array();
  }
}
