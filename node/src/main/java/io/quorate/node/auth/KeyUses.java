package io.quorate.node.auth;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.store.request.KeyRange;
import io.quorate.store.request.Request;
import java.util.ArrayList;
import java.util.List;

/// Collects the keys that a request reads and writes in one group (etcd-A13).
final class KeyUses {
  private final String group;
  private final List<KeyRange> read = new ArrayList<>();
  private final List<KeyRange> written = new ArrayList<>();

  KeyUses(String group) {
    this.group = group;
  }

  static KeyRange range(ByteString key, ByteString rangeEnd) {
    return KeyRange.of(Bytes.of(key.toByteArray()), Bytes.of(rangeEnd.toByteArray()));
  }

  static KeyRange key(ByteString key) {
    return range(key, ByteString.EMPTY);
  }

  KeyUses read(KeyRange keys) {
    read.add(keys);
    return this;
  }

  KeyUses write(KeyRange keys) {
    written.add(keys);
    return this;
  }

  KeyUses readAndWrite(KeyRange keys) {
    return read(keys).write(keys);
  }

  /// Both branches of a transaction count, also those of nested ones.
  KeyUses add(Request.Op op) {
    switch (op) {
      case Request.Range range -> read(range.keys());
      case Request.Put put -> change(KeyRange.of(put.key(), Bytes.EMPTY), put.prevKv());
      case Request.DeleteRange delete -> change(delete.keys(), delete.prevKv());
      case Request.Txn txn -> {
        txn.compares().forEach(each -> read(each.keys()));
        txn.success().forEach(this::add);
        txn.failure().forEach(this::add);
      }
      case Request.Nothing _ -> {}
    }
    return this;
  }

  private void change(KeyRange keys, boolean showsPrevious) {
    write(keys);
    if (showsPrevious) {
      read(keys);
    }
  }

  Demand.Use use() {
    return new Demand.Use(group, read, written);
  }

  Demand demand() {
    return Demand.of(List.of(use()));
  }
}
