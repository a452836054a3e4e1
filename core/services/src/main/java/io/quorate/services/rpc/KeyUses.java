package io.quorate.services.rpc;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.store.cluster.users.Rights;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// Collects the keys that a request reads and writes in one group (etcd-A13).
public final class KeyUses {
  private final String group;
  private final List<KeyRange> read = new ArrayList<>();
  private final List<KeyRange> written = new ArrayList<>();

  public KeyUses(String group) {
    this.group = group;
  }

  public static KeyRange range(ByteString key, ByteString rangeEnd) {
    return KeyRange.of(Bytes.of(key.toByteArray()), Bytes.of(rangeEnd.toByteArray()));
  }

  public static KeyRange key(ByteString key) {
    return range(key, ByteString.EMPTY);
  }

  public KeyUses read(KeyRange keys) {
    read.add(keys);
    return this;
  }

  public KeyUses write(KeyRange keys) {
    written.add(keys);
    return this;
  }

  public KeyUses readAndWrite(KeyRange keys) {
    return read(keys).write(keys);
  }

  /// Adds the keys of an operation. Both branches of a transaction count, also the branches of
  /// nested ones.
  public KeyUses add(Request.Op op) {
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

  public Demand.Use use() {
    return new Demand.Use(group, read, written, Rights::mayUse);
  }

  public Demand demand() {
    return Demand.of(List.of(use()));
  }
}
