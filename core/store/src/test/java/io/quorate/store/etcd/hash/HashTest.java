package io.quorate.store.etcd.hash;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.HashKVResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HashTest {
  private final StoreHarness store = new StoreHarness();

  private StoreHash hash(long revision) {
    if (store.hash(revision) instanceof StoreHash hash) {
      return hash;
    }
    throw new AssertionError("no hash at " + revision);
  }

  private void fill() {
    for (int i = 0; i < 20; i++) {
      store.put("k" + i % 6, "v" + i);
      if (i % 7 == 6) {
        store.delete("k" + i % 6);
      }
    }
  }

  @Test
  void hashHasItsRevisions_etcd97() throws Exception {
    fill(); // up to 23
    var hash = hash(0);

    assertThat(hash.revision()).isEqualTo(23);
    assertThat(hash.newest()).isEqualTo(23);
    assertThat(hash.compacted()).isEqualTo(-1);
    assertThat(hash(10).revision()).isEqualTo(10);
    assertThat(hash(10).newest()).isEqualTo(23);
    assertThat(HashKVResponse.parseFrom(hash(10).body().toArray()))
        .isEqualTo(
            HashKVResponse.newBuilder()
                .setHash(hash(10).hash())
                .setCompactRevision(-1)
                .setHashRevision(10)
                .build());
  }

  @Test
  void hashNeedsAnExistingRevision_etcd97() {
    fill();
    store.compact(9);

    assertThat(store.hash(24)).isEqualTo(new HashOutcome.Failed(Failure.FUTURE_REVISION));
    assertThat(store.hash(8)).isEqualTo(new HashOutcome.Failed(Failure.COMPACTED));
    assertThat(hash(10).compacted()).isEqualTo(9);
  }

  @Test
  void compactionKeepsTheHashOfItsRevision_etcd97() {
    fill();
    var at9 = hash(9);
    var at15 = hash(15);
    store.compact(9);
    assertThat(hash(9)).isEqualTo(at9);
    assertThat(hash(15)).isNotEqualTo(at15);
    var since9 = hash(15);
    store.compact(15);
    store.put("a", "b");

    assertThat(hash(15)).isEqualTo(since9.seenAt(24));
    assertThat(hash(9)).isEqualTo(at9.seenAt(24));
  }

  @Test
  void compactedRevisionIsHashedWhenSomebodyAsks() {
    fill();
    store.compact(9);
    var first = hash(9);
    assertThat(first.compacted()).isEqualTo(9);
    store.settle();
    assertThat(hash(9)).isEqualTo(first);
  }

  @Test
  void onlyTheLatestCompactionsKeepTheirHashes() {
    fill();
    for (long revision = 2; revision <= 12; revision++) {
      hash(revision);
      store.compact(revision);
    }

    assertThat(store.hash(2)).isEqualTo(new HashOutcome.Failed(Failure.COMPACTED));
    assertThat(hash(3).compacted()).isEqualTo(2);
    store.settle();
    assertThat(hash(3).compacted()).isEqualTo(2);
    assertThat(store.hash(2)).isEqualTo(new HashOutcome.Failed(Failure.COMPACTED));
  }

  @Test
  void hashesOfRevisionsDiffer() {
    fill();
    var seen = new HashSet<Integer>();
    for (long revision = 1; revision <= 23; revision++) {
      assertThat(hash(revision).hash()).isNotZero();
      assertThat(seen.add(hash(revision).hash())).isTrue();
    }
  }

  @Test
  void hashIsEqualAfterARestartAndOnOtherReplicas_etcd100() throws Exception {
    fill();
    store.compact(9);
    var before = hash(15);
    var image = store.image(100);

    assertThat(hash(15)).isEqualTo(before);
    store.flush();
    store.crash("1");
    assertThat(hash(15)).isEqualTo(before);
    var other = new StoreHarness();
    other.install(image, "2");
    assertThat(other.hash(15)).isEqualTo(before);
  }

  @Test
  void hashIgnoresTheProgressOfRemoval() {
    for (int i = 0; i < 4_000; i++) {
      store.put("k" + i % 11, "v" + i);
    }
    store.store.flush();
    store.settle();
    store.compact(3_500);
    store.store.flush();
    long digest = store.store.digest();
    store.storage.work();
    store.storage.handOver();
    var hashes = new ArrayList<HashOutcome>();
    while (!store.storage.isIdle()) {
      int before = hashes.size();
      store.store.reads().hash(0, hashes::add);
      while (hashes.size() == before) {
        store.reader.work();
        store.reader.handOver();
      }
      assertThat(store.store.digest()).isEqualTo(digest);
      store.storage.work();
      store.storage.handOver();
    }
    assertThat(hashes).hasSizeGreaterThan(2).containsOnly(hash(0));
  }

  /// Nodes of version 0.8.0 compute the checksum in one pass, and several passes must give the same
  /// result.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hashInSeveralWalksIsTheChecksumOfAllChanges(boolean endsWithALargeDelete) {
    for (int pass = 0; pass < 3; pass++) {
      store.fill("key", 9_000);
    }
    store.compact(store.store.revision() / 2);
    store.flush();
    if (endsWithALargeDelete) {
      store.delete("key", "kez");
    }
    var hash = hash(0);
    store.flush();

    var all = new WireWriter();
    all.raw(Bytes.utf8("key"));
    all.u64(hash.compacted());
    all.u64(hash.revision());
    var state = StoreView.of(store.engines.open("1"));
    var purged = Meta.purgeProgress(state.engine());
    try (var changes =
        new RetainedChanges(state.keys(), state.revisions(), purged, 0, Keys.NEWEST)) {
      while (changes.next()) {
        changes.write(all);
      }
    }
    var checksum = new CRC32C();
    checksum.update(all.array(), 0, all.length());
    assertThat(hash.hash()).isEqualTo((int) checksum.getValue());
  }

  @Test
  void hashesEndWhenTheirCallerLeaves() {
    var harness = new StoreHarness();
    harness.fill("key", 100);
    var outcomes = new ArrayList<Object>();

    harness.store.reads().hash(0, () -> true, outcomes::add);
    harness.store.reads().hashAll(() -> true, outcomes::add);
    harness.settle();

    assertThat(outcomes).hasExactlyElementsOfTypes(HashOutcome.Failed.class, Outcome.Failed.class);
  }

  /// The hashes of all pieces of a check.
  private static List<Piece.Hash> pieces(StoreHarness of, long bytes) {
    var hashes = new ArrayList<Piece.Hash>();
    var piece = Piece.first(of.store.compacted(), of.store.revision(), bytes);
    while (piece != null) {
      int before = hashes.size();
      of.store.reads().hash(piece, hash -> hashes.add(requireNonNull(hash)));
      of.store.flush();
      while (hashes.size() == before) {
        of.reader.work();
        of.reader.handOver();
        of.storage.work();
        of.storage.handOver();
      }
      piece = hashes.getLast().next();
    }
    return hashes;
  }

  @Test
  void piecesCoverEachRetainedChangeOnce() {
    fill(); // 22 changes, of which the compaction discards the first two
    store.compact(9);
    var before = pieces(store, 1);
    assertThat(before).as("and an empty piece after each of the two legs").hasSize(20 + 2);
    store.settle();
    assertThat(pieces(store, 1)).isEqualTo(before);
  }

  @Test
  void everyChangeCountsInOnePiece() {
    var intact = pieces(withOtherValueAt(-1), 300);
    for (int changed = 0; changed < 20; changed++) {
      var differing = pieces(withOtherValueAt(changed), 300);
      differing.removeAll(intact);
      assertThat(differing).hasSize(1);
    }
  }

  private static StoreHarness withOtherValueAt(int changed) {
    var harness = new StoreHarness();
    for (int i = 0; i < 20; i++) {
      harness.put("k" + i, i == changed ? "b" : "a");
    }
    harness.compact(12);
    return harness;
  }

  @Test
  void piecesOfALargeDeleteIgnoreHowMuchOfItIsWritten() {
    store.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    store.fill("key", 5_000);
    store.compact(store.store.revision());
    store.flush();
    store.hasRoom = false;
    store.delete("key", "kez");
    var pending = pieces(store, 20_000);
    assertThat(store.store.disk().hasPendingDeletes()).isTrue();
    store.hasRoom = true;
    store.finish();
    assertThat(store.store.disk().hasPendingDeletes()).isFalse();
    assertThat(pieces(store, 20_000)).hasSizeGreaterThan(20).isEqualTo(pending);
  }
}
