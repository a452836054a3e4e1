package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.WatchCreateRequest;
import java.util.Comparator;

/// A range of keys, encoded as in etcd, and the requests that recipes make with it.
///
/// @param end empty for a single key
public record Keys(ByteString key, ByteString end) {

  /// The end of a range that has no upper limit.
  private static final ByteString NO_LIMIT = ByteString.copyFrom(new byte[1]);

  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  public static Keys single(ByteString key) {
    return new Keys(key, ByteString.EMPTY);
  }

  /// Returns the range of all keys in a directory.
  ///
  /// @param directory a prefix that ends with a slash
  static Keys below(String directory) {
    return between(directory, directory.substring(0, directory.length() - 1) + (char) ('/' + 1));
  }

  static Keys between(String first, String end) {
    return new Keys(ByteString.copyFromUtf8(first), ByteString.copyFromUtf8(end));
  }

  boolean isSingle() {
    return end.isEmpty();
  }

  boolean contains(ByteString each) {
    return isSingle()
        ? key.equals(each)
        : ORDER.compare(key, each) <= 0 && (end.equals(NO_LIMIT) || ORDER.compare(each, end) < 0);
  }

  /// The part of this range that a read has passed when it has returned the key `last`.
  Keys through(ByteString last, boolean isDescending) {
    return isDescending ? new Keys(last, end) : new Keys(key, last.concat(NO_LIMIT));
  }

  /// The rest of this range after the part [#through] the key `last`. There must be such keys.
  public Keys beyond(ByteString last, boolean isDescending) {
    return isDescending ? new Keys(key, last) : new Keys(last.concat(NO_LIMIT), end);
  }

  public RangeRequest.Builder range() {
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(end);
  }

  /// Returns a request that reads the key of this range that was created first.
  public RangeRequest oldest() {
    return range()
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setSortOrder(RangeRequest.SortOrder.ASCEND)
        .setLimit(1)
        .build();
  }

  WatchCreateRequest.Builder changesAfter(long revision) {
    return WatchCreateRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(end)
        .setStartRevision(revision + 1);
  }

  WatchCreateRequest.Builder deletionsAfter(long revision) {
    return changesAfter(revision).addFilters(WatchCreateRequest.FilterType.NOPUT);
  }

  /// Returns a comparison that holds if a key has the given create revision.
  ///
  /// @param revision 0 for a key that does not exist
  static Compare isCreatedAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  static RequestOp operation(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }
}
