package io.quorate.cli.admin.move;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The result of a comparison of all keys at one revision. The hashes of both sides are of no use
/// for it, because they differ.
///
/// @param keys the number of equal keys before the first difference
record Comparison(long revision, long keys, Optional<String> difference) {
  /// A compaction may overtake a comparison.
  private static final int ATTEMPTS = 3;

  /// @param revisions gives a revision that the group has, for each attempt
  static Comparison of(Etcd etcd, Target target, LongSupplier revisions, Notes notes) {
    for (int attempt = 1; ; attempt++) {
      long revision = revisions.getAsLong();
      try {
        return at(
            revision,
            new KeyScan(etcd::range, revision, false),
            new KeyScan(target::range, revision, false),
            notes);
      } catch (MoveException e) {
        if (!e.is(Failure.COMPACTED)) {
          throw e;
        } else if (attempt == ATTEMPTS) {
          throw new MoveException(
              "etcd has compacted the revision %s, so it cannot be compared: check that quorate move follow runs, and that etcd keeps its history for as long as a comparison takes"
                  .formatted(revision));
        }
      }
    }
  }

  static Comparison at(long revision, KeyScan ofEtcd, KeyScan ofQuorate, Notes notes) {
    for (long keys = 0; ; keys++) {
      var expected = ofEtcd.next();
      var found = ofQuorate.next();
      if (!Objects.equals(expected, found)) {
        return new Comparison(revision, keys, Optional.of(describe(expected, found)));
      } else if (expected == null) {
        return new Comparison(revision, keys, Optional.empty());
      }
      notes.progress("comparing", keys, ofEtcd.count());
    }
  }

  /// Shows no value, because it may be a secret.
  private static String describe(@Nullable KeyValue expected, @Nullable KeyValue found) {
    if (expected == null || (found != null && isBefore(found, expected))) {
      return "only Quorate has the key " + keyOf(requireNonNull(found));
    } else if (found == null || isBefore(expected, found)) {
      return "only etcd has the key " + keyOf(expected);
    } else if (!factsOf(expected).equals(factsOf(found))) {
      return "the key %s has %s in etcd, but %s in Quorate"
          .formatted(keyOf(expected), factsOf(expected), factsOf(found));
    }
    return "the key %s has different values".formatted(keyOf(expected));
  }

  private static boolean isBefore(KeyValue one, KeyValue other) {
    return ByteString.unsignedLexicographicalComparator().compare(one.getKey(), other.getKey()) < 0;
  }

  private static String keyOf(KeyValue kv) {
    return Text.cell(ByteSequence.of(kv.getKey().toByteArray()));
  }

  private static String factsOf(KeyValue kv) {
    return "version %s, revisions %s to %s and lease %s"
        .formatted(
            kv.getVersion(), kv.getCreateRevision(), kv.getModRevision(), Text.id(kv.getLease()));
  }

  String describe() {
    return difference
        .map(what -> "etcd and Quorate differ at revision %s: %s".formatted(revision, what))
        .orElse(
            "etcd and Quorate are equal at revision %s, with %s"
                .formatted(revision, Text.counted(keys, "key")));
  }
}
