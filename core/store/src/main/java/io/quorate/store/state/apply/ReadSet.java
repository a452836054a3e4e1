package io.quorate.store.state.apply;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.commit.ReadCheck;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.keys.Transaction;
import io.quorate.store.etcd.request.Compare;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Layout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What has to be read from the engine before some commands are applied: keys, ranges and the keys
/// of leases.
public final class ReadSet implements Action.Reads {
  /// A range of keys that a command reads.
  ///
  /// @param withValues whether the values are needed as well
  /// @param command the number of the command that reads the range, counted from 0
  record Range(KeyRange keys, boolean withValues, int command) {}

  /// If a transaction across groups has read more keys or ranges than this, its single keys are
  /// treated as scans too, because the cache may not hold them all.
  private static final int MAX_FETCHED_READS = 1_000;

  private final LayeredKeys inMemory;
  private final @Nullable WriteObserver observer;

  /// The single keys to fetch, each with a flag that says whether its value is needed as well.
  private final Map<Bytes, Boolean> keys = new LinkedHashMap<>();

  private final List<Range> ranges = new ArrayList<>();
  private final List<Long> leases = new ArrayList<>();
  private @Nullable TransactionPart lastPart;

  /// The number of commands whose reads have been added.
  private int commands;

  /// Whether the command that is being added is a put, a delete or a transaction of etcd's API,
  /// which a worker can prepare.
  private boolean isKeyWrite;

  private boolean hasLongKey;

  private ReadSet(LayeredKeys inMemory, @Nullable WriteObserver observer) {
    this.inMemory = inMemory;
    this.observer = observer;
  }

  /// Returns a read set that fetches those values of the given keys that are not in memory.
  public static ReadSet values(LayeredKeys inMemory, List<Bytes> keys) {
    var readSet = new ReadSet(inMemory, null);
    keys.forEach(key -> readSet.fetch(key, true));
    return readSet;
  }

  /// Returns the data that these commands will read and that are not in memory yet.
  ///
  /// @param observer the observer of writes, which may need previous values; null if there is none
  static ReadSet of(
      Iterable<Bytes> commands, LayeredKeys inMemory, @Nullable WriteObserver observer) {
    var readSet = new ReadSet(inMemory, observer);
    for (var encoded : commands) {
      try {
        var command = CommandTable.decode(encoded);
        if (!command.type().is(Action.Naming.class)) {
          var request = command.decodedRequest();
          readSet.isKeyWrite = request instanceof KeyCommands.KeyWrite;
          Action.of(request).declareReads(readSet);
        }
      } catch (MalformedException e) {
        // A malformed command needs no data, because it will fail without reading anything.
      }
      readSet.commands++;
    }
    return readSet;
  }

  boolean isEmpty() {
    return keys.isEmpty() && !hasScans() && !hasLongKey;
  }

  /// Whether the read set contains ranges or leases, not only single keys.
  boolean hasScans() {
    return !ranges.isEmpty() || !leases.isEmpty();
  }

  /// Whether a write to etcd's keys reads a [long key][Layout#LONG_KEY_BYTES]. Long keys are not
  /// listed in [#keys], because no cache would keep them.
  boolean hasLongKey() {
    return hasLongKey;
  }

  public Map<Bytes, Boolean> keys() {
    return keys;
  }

  List<Range> ranges() {
    return ranges;
  }

  int commands() {
    return commands;
  }

  List<Long> leases() {
    return leases;
  }

  /// The last part of a transaction that the commands have to check; null if there is none.
  @Nullable TransactionPart lastPart() {
    return lastPart;
  }

  @Override
  public void keysOf(long lease) {
    leases.add(lease);
  }

  @Override
  public void versionOf(Bytes key) {
    key(key, false);
  }

  @Override
  public void valueOf(Bytes key) {
    key(key, true);
  }

  @Override
  public void part(TransactionPart part) {
    if (part.check(Integer.MAX_VALUE) != null) {
      return; // The command will fail without reading anything.
    }
    lastPart = part;
    for (var range : ReadCheck.scannedBy(part.reads())) {
      if (part.reads().size() > MAX_FETCHED_READS) {
        ranges.add(new Range(range, false, commands));
      } else {
        keys(range, false);
      }
    }
    op(part.writes());
  }

  @Override
  public void op(Request.Op op) {
    switch (op) {
      case Request.Put put ->
          key(put.key(), put.prevKv() || put.ignoreValue() || isObserved(put.key()));
      case Request.DeleteRange delete ->
          keys(delete.keys(), delete.prevKv() || isObserved(delete.keys()));
      case Request.Range range -> keys(range.keys(), !range.keysOnly() && !range.countOnly());
      case Request.Txn txn -> {
        for (var compare : txn.compares()) {
          keys(compare.keys(), compare.target() == Compare.Target.VALUE);
        }
        txn.success().forEach(this::op);
        boolean isUnlikely = !txn.failure().isEmpty() && willSucceed(txn);
        for (var each : txn.failure()) {
          if (isUnlikely && each instanceof Request.Range range && range.keys().isSingle()) {
            key(range.key(), false);
          } else {
            op(each);
          }
        }
      }
      case Request.Nothing _ -> {}
    }
  }

  /// Whether the keys in memory show that all compares of a transaction hold now. This saves a
  /// fetch: a compare-and-swap reads its key's value only if the compare fails. If an earlier
  /// command makes the compare fail after all, the value is in the memtable, or is read when it is
  /// needed.
  private boolean willSucceed(Request.Txn txn) {
    for (var compare : txn.compares()) {
      if (!compare.keys().isSingle()
          || !inMemory.isInMemory(
              compare.keys().from(), compare.target() == Compare.Target.VALUE)) {
        return false;
      }
    }
    return Transaction.succeeds(txn, inMemory);
  }

  private boolean isObserved(Bytes key) {
    return observer != null && observer.needsPrevious(key);
  }

  private boolean isObserved(KeyRange range) {
    return range.isSingle()
        ? isObserved(range.from())
        : observer != null && observer.needsPrevious();
  }

  private void keys(KeyRange range, boolean withValues) {
    if (range.isSingle()) {
      key(range.from(), withValues);
    } else if (!range.isEmpty()) {
      ranges.add(new Range(range, withValues, commands));
    }
  }

  private void key(Bytes key, boolean withValue) {
    if (isKeyWrite && key.length() > Layout.LONG_KEY_BYTES) {
      hasLongKey = true;
    } else {
      fetch(key, withValue);
    }
  }

  private void fetch(Bytes key, boolean withValue) {
    if (!inMemory.isInMemory(key, withValue)) {
      keys.merge(key, withValue, Boolean::logicalOr);
    }
  }
}
