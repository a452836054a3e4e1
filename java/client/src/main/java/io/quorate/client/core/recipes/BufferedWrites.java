package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.mvcc.KeyValue;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The writes of a transaction in one group, and their effect on its own reads.
final class BufferedWrites {
  private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]+");

  /// The ranges to delete. They take effect before the writes of single keys.
  private final Set<Keys> deletedRanges = new LinkedHashSet<>();

  /// The put, addition or delete of each key, which combines all writes of that key so far.
  private final Map<ByteString, RequestOp> ofKeys = new LinkedHashMap<>();

  boolean isEmpty() {
    return deletedRanges.isEmpty() && ofKeys.isEmpty();
  }

  /// Whether etcd's API can express these writes.
  boolean arePlain() {
    return deletedRanges.isEmpty()
        && ofKeys.values().stream().noneMatch(BufferedWrites::isAddition);
  }

  private static boolean isAddition(RequestOp write) {
    return write.getRequestPut().getIgnoreValue();
  }

  List<RequestOp> operations() {
    var all = new ArrayList<RequestOp>();
    deletedRanges.forEach(keys -> all.add(deletion(keys)));
    all.addAll(ofKeys.values());
    return all;
  }

  List<Keys> keys() {
    var all = new ArrayList<>(deletedRanges);
    ofKeys.keySet().forEach(key -> all.add(Keys.single(key)));
    return all;
  }

  void put(PutRequest put) {
    ofKeys.put(put.getKey(), RequestOp.newBuilder().setRequestPut(put).build());
  }

  void delete(Keys keys) {
    if (keys.isSingle()) {
      ofKeys.put(keys.key(), deletion(keys));
    } else {
      ofKeys.keySet().removeIf(keys::contains);
      deletedRanges.add(keys);
    }
  }

  private static RequestOp deletion(Keys keys) {
    var delete = DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end());
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  void add(ByteString key, long amount) {
    var earlier = ofKeys.get(key);
    if (earlier != null && earlier.hasRequestPut()) {
      var put = earlier.getRequestPut();
      put(put.toBuilder().setValue(sum(key, put.getValue(), amount)).build());
    } else {
      put(
          PutRequest.newBuilder()
              .setKey(key)
              .setValue(ByteString.copyFromUtf8(Long.toString(amount)))
              .setIgnoreValue(!overwrites(key))
              .build());
    }
  }

  private static ByteString sum(ByteString key, ByteString value, long amount) {
    return ByteString.copyFromUtf8(Long.toString(Math.addExact(number(key, value), amount)));
  }

  private static long number(ByteString key, ByteString value) {
    var text = value.toStringUtf8();
    if (!NUMBER.matcher(text).matches() || new BigInteger(text).bitLength() >= Long.SIZE) {
      throw new IllegalStateException(
          "key \"%s\" holds no number: %s".formatted(key.toStringUtf8(), text));
    }
    return Long.parseLong(text);
  }

  /// Whether the transaction sees the same for a key, whatever the store holds.
  boolean overwrites(ByteString key) {
    var write = ofKeys.get(key);
    return write == null ? isInDeletedRange(key) : !isAddition(write);
  }

  private boolean isInDeletedRange(ByteString key) {
    return deletedRanges.stream().anyMatch(range -> range.contains(key));
  }

  /// Whether a stored key is gone after these writes.
  boolean removes(ByteString key) {
    var write = ofKeys.get(key);
    return write == null ? isInDeletedRange(key) : !write.hasRequestPut();
  }

  /// Returns the keys of a range as these writes would leave them. A written key has no revisions.
  ///
  /// @param stored the keys that the store has in the range
  NavigableMap<ByteString, KeyValue> applyTo(Keys range, List<KeyValue> stored) {
    var found = new TreeMap<ByteString, KeyValue>(Keys.ORDER);
    stored.stream()
        .filter(each -> !removes(each.getKey()))
        .forEach(each -> found.put(each.getKey(), each));
    var written = range.isSingle() ? List.of(range.key()) : ofKeys.keySet();
    for (var key : written) {
      var write = ofKeys.get(key);
      if (write != null && write.hasRequestPut() && range.contains(key)) {
        var put = write.getRequestPut();
        var before = found.get(key);
        var value =
            isAddition(write) && before != null
                ? sum(key, before.getValue(), number(key, put.getValue()))
                : put.getValue();
        found.put(
            key,
            KeyValue.newBuilder().setKey(key).setValue(value).setLease(put.getLease()).build());
      }
    }
    return found;
  }
}
