package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.LockQueue;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// The keys of one cache in the store, and the transactions that change them.
///
/// | key below `quorate/cache/NAME/` | meaning |
/// | --- | --- |
/// | `entries/KEY` | the value, on a lease |
/// | `markers/SLOT` | is written whenever a key of this slot is evicted or replaced |
/// | `cleared` | is written whenever the cache is cleared |
/// | `loads/KEY/` | the queue of those who want to load the key |
/// | `changes/KEY/`, `clears/` | a [ChangeHold] and its owner key, for each open change |
/// | `stamp` | names the data in which the entries were stored: see [DataStamp] |
///
/// An eviction writes a *marker* key. When a slower load tries to store its value, the marker's
/// revision shows that the value is outdated. Markers never expire, because a client can pause for
/// any time between reading its clock and the arrival of its request, so no time to live would be
/// long enough. To bound their number, the keys share a fixed set of markers by their hash. A
/// marker that was written for another key only costs a further load.
final class CacheKeys {
  /// The number of marker keys, which record evictions and are shared by the cache's keys according
  /// to their hash. All clients of a cache must agree on it, and on the hash function.
  private static final int SLOTS = 16_384;

  private static final String HOLD = "-hold";

  private final String directory;
  private final Keys entries;
  private final Keys cleared;

  CacheKeys(String name) {
    directory = "quorate/cache/" + escaped(name) + "/";
    entries = below("entries");
    cleared = single("cleared");
  }

  /// Escapes slashes, which would put keys into the directory of another cache or queue.
  private static String escaped(String name) {
    return name.replace("%", "%25").replace("/", "%2F");
  }

  private Keys single(String path) {
    return Keys.single(ByteString.copyFromUtf8(directory + path));
  }

  private Keys below(String folder) {
    return new Keys(single(folder + "/").key(), single(folder + (char) ('/' + 1)).key());
  }

  Keys entries() {
    return entries;
  }

  Keys entry(String key) {
    return single("entries/" + key);
  }

  /// Returns the cache key that a stored entry belongs to. This is the inverse of [#entry].
  String keyOf(ByteString entry) {
    return entry.substring(entries.key().size()).toStringUtf8();
  }

  private Keys marker(String key) {
    var hash = new CRC32();
    hash.update(key.getBytes(StandardCharsets.UTF_8));
    return single("markers/" + Long.toHexString(hash.getValue() % SLOTS));
  }

  LockQueue loads(String key) {
    return new LockQueue(directory + "loads/" + escaped(key) + "/", false);
  }

  /// The key of a new [ChangeHold].
  ///
  /// @param key null for a change of all keys
  /// @param id a random number
  ByteString hold(@Nullable String key, long id) {
    return single(changeFolder(key) + "/" + Long.toHexString(id) + HOLD).key();
  }

  static boolean hasOwnerKey(ByteString hold) {
    return hold.endsWith(ByteString.copyFromUtf8(HOLD));
  }

  /// The key that exists as long as the owner of a [ChangeHold] counts as alive.
  static ByteString ownerKey(ByteString hold) {
    return hold.concat(ByteString.copyFromUtf8("-owner"));
  }

  /// Returns a transaction that creates a [ChangeHold] and evicts the keys of that change.
  ///
  /// @param key null for a change of all keys
  TxnRequest beginChange(@Nullable String key, ByteString hold, ByteString value, long lease) {
    return (key == null ? clear() : evict(key))
        .toBuilder()
            .addSuccess(put(Keys.single(hold), value, 0))
            .addSuccess(put(Keys.single(ownerKey(hold)), ByteString.EMPTY, lease))
            .build();
  }

  /// Returns a transaction that deletes a [ChangeHold] and evicts the keys of that change.
  TxnRequest endChange(@Nullable String key, ByteString hold) {
    return (key == null ? clear() : evict(key))
        .toBuilder()
            .addSuccess(delete(Keys.single(hold)))
            .addSuccess(delete(Keys.single(ownerKey(hold))))
            .build();
  }

  /// Lets a transaction succeed only if a key was not evicted after a revision. It has the same
  /// effect in either case.
  ///
  /// @param key null for all keys
  TxnRequest askingIfUnchanged(TxnRequest write, @Nullable String key, long revision) {
    return write.toBuilder()
        .addAllFailure(write.getSuccessList())
        .addCompare(isUnchangedSince(revision, key == null ? below("markers") : marker(key)))
        .addCompare(isUnchangedSince(revision, cleared))
        .build();
  }

  /// Like [#endChange], but succeeds only if no other change of the same keys has overlapped.
  TxnRequest endAskingIfAlone(ChangeHold hold) {
    var key = hold.key();
    return askingIfUnchanged(endChange(key, hold.name()), key, hold.revision()).toBuilder()
        .addCompare(
            isEmpty(below(changeFolder(key))).toBuilder().setCreateRevision(hold.revision()))
        .addCompare(isEmpty(below(key == null ? "changes" : changeFolder(null))))
        .build();
  }

  private static String changeFolder(@Nullable String key) {
    return key == null ? "clears" : "changes/" + escaped(key);
  }

  /// A transaction that succeeds if no client has an open change of the key's source data.
  TxnRequest.Builder unlessChanging(String key) {
    return TxnRequest.newBuilder()
        .addCompare(isEmpty(below(changeFolder(key))))
        .addCompare(isEmpty(below(changeFolder(null))));
  }

  /// Like [#unlessChanging], but if a change is open, the transaction returns two folders of holds:
  /// that of the given key, and that of all keys.
  TxnRequest readChanges(String key) {
    return unlessChanging(key).addFailure(readHolds(key)).addFailure(readHolds(null)).build();
  }

  private RequestOp readHolds(@Nullable String key) {
    return RequestOp.newBuilder().setRequestRange(below(changeFolder(key)).range()).build();
  }

  private static Compare isEmpty(Keys range) {
    return Compare.newBuilder()
        .setKey(range.key())
        .setRangeEnd(range.end())
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(0)
        .build();
  }

  Keys stamp() {
    return single("stamp");
  }

  /// Returns a transaction that clears the cache and writes a new [DataStamp], unless another
  /// client has done so after the given revision. It also deletes each [ChangeHold] that was
  /// restored with the data, because no client would release it.
  TxnRequest restamp(ByteString stamp, long revision) {
    return clear().toBuilder()
        .addCompare(isUnchangedSince(revision, stamp()))
        .addSuccess(delete(below("changes")))
        .addSuccess(delete(below(changeFolder(null))))
        .addSuccess(put(stamp(), stamp, 0))
        .build();
  }

  /// Stores a value, unless the key was stored, evicted or cleared after a revision.
  TxnRequest store(String key, ByteString value, long lease, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(isUnchangedSince(revision, entry(key)))
        .addCompare(isUnchangedSince(revision, marker(key)))
        .addCompare(isUnchangedSince(revision, cleared))
        .addSuccess(put(entry(key), value, lease))
        .build();
  }

  /// Like [#store], but always writes the key's eviction marker. If the key has changed since the
  /// revision, its entry is evicted, unless it already has this value.
  TxnRequest storeOrEvict(String key, ByteString value, long lease, long revision) {
    var hasValue =
        Compare.newBuilder()
            .setKey(entry(key).key())
            .setTarget(Compare.CompareTarget.VALUE)
            .setValue(value);
    var unlessEqual = TxnRequest.newBuilder().addCompare(hasValue).addFailure(delete(entry(key)));
    return store(key, value, lease, revision).toBuilder()
        .addSuccess(mark(marker(key)))
        .addFailure(RequestOp.newBuilder().setRequestTxn(unlessEqual))
        .addFailure(mark(marker(key)))
        .build();
  }

  /// Returns a transaction that replaces an entry. It also writes the key's eviction marker,
  /// because the entry may expire before another client's slow load ends. While a change of the
  /// source is open, it evicts the entry instead, because the commit of that change would outdate
  /// the value.
  TxnRequest replace(String key, ByteString value, long lease) {
    return unlessChanging(key)
        .addAllFailure(evict(key).getSuccessList())
        .addSuccess(put(entry(key), value, lease))
        .addSuccess(mark(marker(key)))
        .build();
  }

  TxnRequest evict(String key) {
    return TxnRequest.newBuilder()
        .addSuccess(delete(entry(key)))
        .addSuccess(mark(marker(key)))
        .build();
  }

  TxnRequest clear() {
    return TxnRequest.newBuilder()
        .addSuccess(delete(entries))
        .addSuccess(delete(below("markers")))
        .addSuccess(mark(cleared))
        .build();
  }

  private static Compare isUnchangedSince(long revision, Keys range) {
    return Compare.newBuilder()
        .setKey(range.key())
        .setRangeEnd(range.end())
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.LESS)
        .setModRevision(revision + 1)
        .build();
  }

  private static RequestOp mark(Keys marker) {
    return put(marker, ByteString.EMPTY, 0);
  }

  private static RequestOp put(Keys single, ByteString value, long lease) {
    var put = PutRequest.newBuilder().setKey(single.key()).setValue(value).setLease(lease);
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private static RequestOp delete(Keys keys) {
    return RequestOp.newBuilder().setRequestDeleteRange(deletion(keys)).build();
  }

  static DeleteRangeRequest deletion(Keys keys) {
    return DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end()).build();
  }
}
