package io.quorate.move.copy;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The result of comparing all keys of etcd and of the group. The hashes that both sides offer
/// cannot be used for that, because they differ even for equal keys.
///
/// @param keys the number of equal keys before the first difference
public record Comparison(long revision, long keys, Optional<String> difference) {
  /// How often the comparison of one page may fail because a compaction has discarded its revision.
  private static final int MAX_COMPACTIONS = 3;

  /// Compares both sides page by page. Each page is read from the group first, and its key range
  /// bounds the read at etcd, because etcd walks through all keys of a range, whatever the limit
  /// is.
  ///
  /// After a compaction, the remaining pages are compared at a later revision. The earlier pages
  /// are still equal then, because the group applies etcd's changes.
  ///
  /// @param revisions supplies the revision at which to compare, which the group must already have
  public static Comparison of(Etcd etcd, Target target, LongSupplier revisions, ProgressLog log) {
    var scan = new KeyScan(target::range, false);
    long revision = revisions.getAsLong();
    long keys = 0;
    for (int compactions = 0; scan.hasMore(); ) {
      try {
        var page = scan.peek(revision);
        var ofQuorate = page.getKvsList();
        var ofEtcd =
            etcd.range(
                    RangeRequest.newBuilder()
                        .setKey(scan.start())
                        .setRangeEnd(KeyScan.endOf(page))
                        .setRevision(revision)
                        .setLimit(ofQuorate.size() + 1L)
                        .build())
                .getKvsList();
        int first = Arrays.mismatch(ofEtcd.toArray(), ofQuorate.toArray());
        if (first >= 0) {
          var difference = describe(at(ofEtcd, first), at(ofQuorate, first), log);
          return new Comparison(revision, keys + first, Optional.of(difference));
        }
        long total = keys + page.getCount();
        keys += ofQuorate.size();
        if (page.getMore()) {
          log.progress("comparing", keys, total);
        }
        scan.pass(page);
        compactions = 0;
      } catch (MoveException e) {
        if (!e.is(Failure.COMPACTED)) {
          throw e;
        } else if (++compactions == MAX_COMPACTIONS) {
          throw MoveException.passing(
              "etcd has compacted the revision %s, so it cannot be compared: check that quorate move follow runs"
                  .formatted(revision));
        }
        revision = revisions.getAsLong();
      }
    }
    return new Comparison(revision, keys, Optional.empty());
  }

  private static @Nullable KeyValue at(List<KeyValue> page, int index) {
    return index < page.size() ? page.get(index) : null;
  }

  /// Describes a difference. The text shows no value of a key, because it may be a secret.
  private static String describe(
      @Nullable KeyValue expected, @Nullable KeyValue found, ProgressLog log) {
    if (expected == null || (found != null && isBefore(found, expected))) {
      return "only Quorate has the key " + log.display(requireNonNull(found).getKey());
    }
    var key = log.display(expected.getKey());
    if (found == null || isBefore(expected, found)) {
      return "only etcd has the key " + key;
    } else if (!factsOf(expected).equals(factsOf(found))) {
      return "the key %s has %s in etcd, but %s in Quorate"
          .formatted(key, factsOf(expected), factsOf(found));
    }
    return "the key %s has different values".formatted(key);
  }

  private static boolean isBefore(KeyValue one, KeyValue other) {
    return ByteString.unsignedLexicographicalComparator().compare(one.getKey(), other.getKey()) < 0;
  }

  private static String factsOf(KeyValue kv) {
    return "version %s, revisions %s to %s and lease %x"
        .formatted(kv.getVersion(), kv.getCreateRevision(), kv.getModRevision(), kv.getLease());
  }

  public String describe() {
    return difference
        .map(what -> "etcd and Quorate differ at revision %s: %s".formatted(revision, what))
        .orElse(
            "etcd and Quorate are equal at revision %s, with %s"
                .formatted(revision, ProgressLog.counted(keys, "key")));
  }
}
