package io.quorate.store.storage.spans;

import io.quorate.store.storage.mvcc.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Remembers counts that were costly to compute. The count of a range at a fixed revision never
/// changes. So a later page of a paginated list gets its count from the count of an earlier page,
/// by subtracting the keys between the two pages.
///
/// Any thread may use this class. If two threads add a count at the same time, one count may be
/// lost, which costs only time.
final class RecentCounts {
  private static final int MAX_COUNTS = 64;

  /// The count of a range is not remembered if one of the range's bounds is longer than this many
  /// bytes.
  private static final int MAX_KEY_BYTES = 1 << 10;

  /// The number of live keys in a range at a revision.
  record Count(KeyRange range, long revision, long keys) {
    private boolean endsLike(KeyRange other, long at) {
      return revision == at && Objects.equals(range.to(), other.to());
    }
  }

  /// The remembered counts, the latest first.
  private volatile List<Count> counts = List.of();

  /// Returns the remembered count of the smallest range that contains `range` and has the same end;
  /// null if there is none.
  @Nullable Count containing(KeyRange range, long revision) {
    return counts.stream()
        .filter(each -> each.endsLike(range, revision) && each.range.contains(range.from()))
        .max(Comparator.comparing(each -> each.range.from()))
        .orElse(null);
  }

  /// Remembers the count of a range at a revision.
  ///
  /// @param replaced the count for the previous page of the same list, which is forgotten; null if
  ///   there is none
  void add(KeyRange range, long revision, long keys, @Nullable Count replaced) {
    var to = range.to();
    if (range.from().length() > MAX_KEY_BYTES || (to != null && to.length() > MAX_KEY_BYTES)) {
      return;
    }
    var copy = new KeyRange(range.from().compact(), to == null ? null : to.compact(), false);
    var others = counts.stream().filter(each -> !each.equals(replaced));
    counts =
        Stream.concat(Stream.of(new Count(copy, revision, keys)), others)
            .limit(MAX_COUNTS)
            .toList();
  }

  void clear() {
    counts = List.of();
  }
}
