package io.quorate.store.etcd.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Replicas of all versions must find the same conflicts. The model compares all pairs.
class PutConflictsTest {
  private final Random random = new Random(1);

  @Test
  void agreesWithAComparisonOfAllPairs() {
    int conflicts = 0;
    for (int i = 0; i < 10_000; i++) {
      var txn = txn(2);
      assertThat(PutConflicts.check(txn) != null).as("%s", txn).isEqualTo(hasConflict(txn));
      conflicts += hasConflict(txn) ? 1 : 0;
    }
    assertThat(conflicts).isBetween(1_000, 9_000);
  }

  private Request.Txn txn(int depth) {
    return new Request.Txn(List.of(), branch(depth), branch(depth));
  }

  private List<Request.Op> branch(int depth) {
    var ops = new ArrayList<Request.Op>();
    for (int left = random.nextInt(4); left > 0; left--) {
      int at = 1 + random.nextInt(30);
      ops.add(
          switch (random.nextInt(depth == 0 ? 3 : 5)) {
            case 0, 1 -> new Request.Put(key(at), Bytes.EMPTY, 0, false, false, false);
            case 2 -> new Request.DeleteRange(key(at), key(at - 1 + random.nextInt(5)), false);
            default -> txn(depth - 1);
          });
    }
    return ops;
  }

  private static Bytes key(int number) {
    return Bytes.of(new byte[] {(byte) number});
  }

  private static boolean hasConflict(Request.Op op) {
    return op instanceof Request.Txn txn
        && (hasConflict(txn.success()) || hasConflict(txn.failure()));
  }

  private static boolean hasConflict(List<Request.Op> branch) {
    for (int i = 0; i < branch.size(); i++) {
      for (int k = 0; k < branch.size(); k++) {
        var putter = branch.get(i);
        var other = branch.get(k);
        boolean mayDelete = i < k && putter instanceof Request.Txn && other instanceof Request.Txn;
        if (i != k
            && leaves(putter)
                .anyMatch(each ->
                    each instanceof Request.Put put
                        && leaves(other).anyMatch(second -> meets(put, second, mayDelete)))) {
          return true;
        }
      }
    }
    return branch.stream().anyMatch(PutConflictsTest::hasConflict);
  }

  private static boolean meets(Request.Put put, Request.Op other, boolean mayDelete) {
    return other instanceof Request.DeleteRange delete
        ? !mayDelete && delete.keys().to() != null && delete.keys().contains(put.key())
        : other instanceof Request.Put second && second.key().equals(put.key());
  }

  private static Stream<Request.Op> leaves(Request.Op op) {
    return op instanceof Request.Txn txn
        ? Stream.concat(txn.success().stream(), txn.failure().stream())
            .flatMap(PutConflictsTest::leaves)
        : Stream.of(op);
  }
}
