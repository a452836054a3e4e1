package io.quorate.client;

/// Reads the keys of a range.
///
/// @param limit the maximum number of keys to return, or 0 for all
/// @param revision the revision to read at, or 0 for the current one
/// @param serializable whether any node may answer from its local state, which may be stale; false
///   for a linearizable read
/// @param part the part of each key to return
/// @param sort the field to sort by
/// @param descending whether to sort in descending order
public record Query(
    KeyRange range,
    long limit,
    long revision,
    boolean serializable,
    Part part,
    Sort sort,
    boolean descending)
    implements Operation {

  /// What a query returns for the matching keys: keys with values, only keys, or only their number.
  public enum Part {
    ALL,
    /// Returns the keys and their metadata, but not the values.
    KEYS,
    /// Returns only the number of matching keys.
    COUNT
  }

  /// The fields that keys can be sorted by.
  public enum Sort {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  public static Query of(KeyRange range) {
    return new Query(range, 0, 0, false, Part.ALL, Sort.KEY, false);
  }

  public Query limit(long max) {
    return new Query(range, max, revision, serializable, part, sort, descending);
  }

  public Query at(long someRevision) {
    return new Query(range, limit, someRevision, serializable, part, sort, descending);
  }

  public Query serializable(boolean isStaleAllowed) {
    return new Query(range, limit, revision, isStaleAllowed, part, sort, descending);
  }

  public Query part(Part returned) {
    return new Query(range, limit, revision, serializable, returned, sort, descending);
  }

  public Query sorted(Sort by, boolean isDescending) {
    return new Query(range, limit, revision, serializable, part, by, isDescending);
  }
}
