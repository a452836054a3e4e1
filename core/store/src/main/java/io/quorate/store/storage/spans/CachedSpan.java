package io.quorate.store.storage.spans;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of a span on the heap, with their recent versions and their small values. Reading them
/// costs a tenth of a scan of the engine.
///
/// The versions are packed into a few arrays, because many small objects would lengthen each pause
/// of the garbage collector. A flush adds one array with its changes. The arrays are merged when
/// the added ones have half the size of the first.
final class CachedSpan {
  /// How many versions of each key are kept. Older revisions are read from the engine.
  static final int VERSIONS = 4;

  /// How many of each key's cached versions also keep their values.
  private static final int VALUES = 2;

  /// The maximum size of a value in a cached span. Larger values are read from the engine, where
  /// the lookup costs little compared with copying them.
  static final int MAX_VALUE_BYTES = 1 << 10;

  /// The maximum size of a cached span in bytes, so a span with very long keys is not cached.
  static final int MAX_BYTES = 1 << 20;

  /// The heap use of an instance, in addition to its packed versions.
  private static final int OVERHEAD = 64;

  /// The limit on the age of a cached span, by which spans that nobody reads leave the cache. The
  /// age rises by one each minute and at each merge of the span's arrays, and a read resets it.
  private static final int MAX_AGE = 8;

  /// The age of a cached span. It rises by one each minute and at each merge of the span's arrays,
  /// and a read resets it. All successive instances of a cached span share this counter.
  private static final class Age {
    private volatile int value;
  }

  private final byte[] packed;
  private final @Nullable CachedSpan earlier;
  private final Age age;
  private final long since;
  private final int mergedBytes;
  private final int bytes;

  private CachedSpan(List<Found> versions, @Nullable CachedSpan earlier, Age age, long since) {
    this.packed = pack(versions);
    this.earlier = earlier;
    this.age = age;
    this.since = since;
    this.bytes = OVERHEAD + packed.length + (earlier == null ? 0 : earlier.bytes);
    this.mergedBytes = earlier == null ? bytes : earlier.mergedBytes;
  }

  /// Creates a cached span from the versions that were read from the engine.
  ///
  /// @param versions in key order, and the newest version of each key first. If a key has more
  ///   versions than [#VERSIONS], the list must contain at least one of the further versions, so
  ///   that the span knows that it lacks some
  /// @param compacted the compacted revision; no read needs an earlier one
  static CachedSpan of(List<Found> versions, long compacted) {
    return merged(versions, compacted, new Age());
  }

  private static CachedSpan merged(List<Found> versions, long compacted, Age age) {
    var kept = new ArrayList<Found>(versions.size());
    long since = compacted;
    Found newer = null;
    int place = 0;
    for (var each : versions) {
      place = newer != null && newer.key().equals(each.key()) ? place + 1 : 0;
      // The revision at which this version was superseded, so that it stopped being the live one.
      long end = newer == null || place == 0 ? Keys.NEWEST : newer.version().mod();
      boolean isOldDelete = each.version().isDelete() && each.version().mod() <= compacted;
      if (place >= VERSIONS) {
        since = Math.max(since, end);
      } else if (end > compacted && !isOldDelete) {
        kept.add(place < VALUES ? each : new Found(each.key(), each.version()));
      }
      newer = each;
    }
    return new CachedSpan(kept, null, age, since);
  }

  /// Returns this cached span with the changes of a flush added; null if it is no longer worth its
  /// memory.
  ///
  /// @param changes the last change of each changed key, in key order
  @Nullable CachedSpan after(List<Change> changes, long compacted) {
    var added = new ArrayList<Found>(changes.size());
    for (var last : changes) {
      for (var change = last; change != null; change = change.before()) {
        added.add(new Found(change.key(), change.version(), change.keyValue()));
      }
    }
    var next = new CachedSpan(added, this, age, since);
    if (next.bytes - mergedBytes > mergedBytes / 2) {
      if (!staysAfterAging()) {
        return null;
      }
      next = merged(next.versions(KeyRange.ALL), Math.max(since, compacted), age);
    }
    return next.bytes > MAX_BYTES ? null : next;
  }

  /// Adds one unit (a minute or a merge) to the span's age, and returns whether the span stays
  /// cached. A concurrent read may fail to reset the age, which costs only a scan.
  boolean staysAfterAging() {
    int older = age.value + 1;
    age.value = older;
    return older <= MAX_AGE;
  }

  int bytes() {
    return bytes;
  }

  /// Whether this cached span has all versions that were live at a revision.
  boolean covers(long revision) {
    return revision >= since;
  }

  /// The keys of a range that existed at a revision, in order.
  List<Found> live(KeyRange range, long revision) {
    age.value = 0;
    var live = new ArrayList<Found>();
    Bytes done = null;
    for (var each : versions(range)) {
      if (each.version().mod() <= revision && (done == null || !done.equals(each.key()))) {
        done = each.key();
        if (!each.version().isDelete()) {
          live.add(each);
        }
      }
    }
    return live;
  }

  /// Returns the cached versions in a range, in key order and with the newest version of each key
  /// first.
  private List<Found> versions(KeyRange range) {
    var versions = new ArrayList<Found>();
    for (var part = this; part != null; part = part.earlier) {
      unpack(part.packed, range, versions);
    }
    if (earlier != null) {
      // the sort is stable, so newer versions of a key stay first
      versions.sort(Comparator.comparing(Found::key));
    }
    return versions;
  }

  private static byte[] pack(List<Found> versions) {
    var out = new WireWriter();
    for (var each : versions) {
      var keyValue = each.keyValue();
      out.bytes(each.key());
      Version.CODEC.write(each.version(), out);
      out.bytes(keyValue == null || keyValue.length() > MAX_VALUE_BYTES ? Bytes.EMPTY : keyValue);
    }
    return Arrays.copyOf(out.array(), out.length());
  }

  private static void unpack(byte[] packed, KeyRange range, List<Found> into) {
    var in = new WireReader(Bytes.of(packed));
    try {
      while (in.remaining() > 0) {
        var key = in.bytes();
        var version = Version.CODEC.read(in);
        var keyValue = in.bytes();
        if (range.contains(key)) {
          into.add(new Found(key, version, keyValue.isEmpty() ? null : keyValue));
        }
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a cached span is malformed", e);
    }
  }
}
