package io.quorate.client;

import io.quorate.api.RangeResponse;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the groups of a [ReadVersion]. All reads see the same moment, and delay no writer. It is
/// thread-safe.
///
/// A read is refused with the code `OUT_OF_RANGE` if its revision has been compacted, or if its
/// group or the cluster has been replaced. A read in a group that the read version lacks throws
/// `IllegalArgumentException`.
public final class VersionReader {
  private static final int PAGE_KEYS = 1_000;

  private final Calls calls;
  private final ReadVersion version;

  VersionReader(Calls calls, ReadVersion version) {
    this.calls = calls;
    this.version = version;
  }

  /// Returns a reader for another group of the same read version.
  public VersionReader in(String group) {
    return new VersionReader(calls.with(calls.view().inGroup(group)), version);
  }

  /// Returns a key with its value; empty if it did not exist.
  public Optional<KeyValue> get(String key) {
    return get(Query.of(KeyRange.single(key))).keyValues().stream().findFirst();
  }

  /// Runs a query. The result has the revision of the read version.
  ///
  /// @throws IllegalArgumentException if the query has a revision of its own
  public Found get(Query query) {
    if (query.revision() != 0) {
      throw new IllegalArgumentException("a query at a read version cannot have a revision");
    }
    var state = version.of(calls.view().group());
    var request = Wire.request(query);
    var found = Wire.result(calls.<RangeResponse>run(task -> state.read(task, request)));
    return new Found(found.keyValues(), found.count(), found.more(), state.revision());
  }

  /// Returns all keys of a range in key order. The stream reads them in pages as it is consumed, so
  /// the range may have any size.
  public Stream<KeyValue> scan(KeyRange range) {
    return Stream.iterate(
            page(range), Optional::isPresent, last -> pageAfter(last.orElseThrow(), range))
        .flatMap(page -> page.orElseThrow().keyValues().stream());
  }

  private Optional<Found> page(KeyRange range) {
    return Optional.of(get(Query.of(range).limit(PAGE_KEYS)));
  }

  private Optional<Found> pageAfter(Found last, KeyRange range) {
    if (!last.more()) {
      return Optional.empty();
    }
    var lastKey = last.keyValues().get(last.keyValues().size() - 1).key();
    var rest = Wire.keys(range).beyond(Wire.bytes(lastKey), false);
    return page(new KeyRange(Wire.bytes(rest.key()), range.end()));
  }
}
