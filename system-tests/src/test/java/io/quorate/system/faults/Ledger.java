package io.quorate.system.faults;

import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// Records the responses to clients and checks later ones against them. Each value is written at
/// most once, so it identifies its write.
final class Ledger {
  /// The minimum revision for a read that begins now.
  record Least(long revision, long modRevision) {}

  private record Acknowledged(String value, long revision) {}

  private final Map<String, String> keyOf = new ConcurrentHashMap<>();
  private final Map<String, Acknowledged> newestOf = new ConcurrentHashMap<>();
  private final Map<Long, String> valueAt = new ConcurrentHashMap<>();
  private final AtomicLong newest = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  List<String> violations() {
    return violations;
  }

  long acknowledged() {
    return acknowledged.get();
  }

  long reads() {
    return reads.get();
  }

  /// The highest revision in any response.
  long newest() {
    return newest.get();
  }

  /// Records a write before it is sent.
  void writes(String key, String value) {
    keyOf.put(value, key);
  }

  /// Records an acknowledged write with its revision.
  void wrote(String key, String value, long revision) {
    var other = valueAt.putIfAbsent(revision, value);
    if (other != null && !other.equals(value)) {
      violations.add("%s and %s both have revision %d".formatted(other, value, revision));
    }
    newestOf.merge(
        key, new Acknowledged(value, revision), (a, b) -> a.revision >= b.revision ? a : b);
    newest.accumulateAndGet(revision, Math::max);
    acknowledged.incrementAndGet();
  }

  Least readBegins(String key) {
    var last = newestOf.get(key);
    return new Least(newest.get(), last == null ? 0 : last.revision);
  }

  /// Checks the response to a linearizable read.
  void read(String key, Least least, RangeResponse answer) {
    reads.incrementAndGet();
    long revision = answer.getHeader().getRevision();
    if (revision < least.revision) {
      violations.add(
          "a read of %s at revision %d, and %d was known before it began"
              .formatted(key, revision, least.revision));
    }
    if (answer.getKvsCount() == 0) {
      if (least.modRevision > 0) {
        violations.add("%s is gone, written at %d".formatted(key, least.modRevision));
      }
      return;
    }
    var found = answer.getKvs(0);
    if (found.getModRevision() < least.modRevision) {
      violations.add(
          "%s as of %d, and %d was acknowledged before the read began"
              .formatted(key, found.getModRevision(), least.modRevision));
    }
    check(key, found);
    newest.accumulateAndGet(revision, Math::max);
  }

  /// The value of a key must be the one written at its revision.
  private void check(String key, KeyValue found) {
    var value = found.getValue().toStringUtf8();
    if (!key.equals(keyOf.get(value))) {
      violations.add("%s holds %s, which was never written there".formatted(key, value));
    }
    var other = valueAt.putIfAbsent(found.getModRevision(), value);
    if (other != null && !other.equals(value)) {
      violations.add(
          "%s and %s both have revision %d".formatted(other, value, found.getModRevision()));
    }
  }

  /// Records an event of a watch of all keys. It must directly follow the revision `after`, because
  /// each revision is one write here.
  void watched(String key, String value, long after, long revision) {
    if (revision != after + 1 && after > 0) {
      violations.add("a watch showed revision %d behind %d: %s".formatted(revision, after, value));
    }
    if (!key.equals(keyOf.get(value))) {
      violations.add("a watch showed %s = %s, which was never written".formatted(key, value));
    }
    var other = valueAt.putIfAbsent(revision, value);
    if (other != null && !other.equals(value)) {
      violations.add("%s and a watch's %s both have revision %d".formatted(other, value, revision));
    }
  }

  /// Checks that a state contains all acknowledged writes.
  void mustBeIn(Map<String, KeyValue> kept, String who) {
    newestOf.forEach((key, last) -> {
      var found = kept.get(key);
      if (found == null || found.getModRevision() < last.revision) {
        violations.add(
            "%s lost %s = %s, acknowledged at %d".formatted(who, key, last.value, last.revision));
      }
    });
    kept.forEach(this::check);
  }
}
