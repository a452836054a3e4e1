package io.quorate.store.etcd.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.request.DrawnRequests;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FinalDeletesTest {
  private final Random random = new Random(1);
  private final DrawnRequests draw = new DrawnRequests(random);

  private Request.Op drawOp() throws MalformedException {
    return switch (random.nextInt(4)) {
      case 0 -> Request.Put.read(Bytes.of(draw.put().toByteArray()));
      case 1 -> StoreHarness.parsed(draw.range(1).toBuilder());
      default -> Request.DeleteRange.read(Bytes.of(draw.delete().toByteArray()));
    };
  }

  private static KeyRange keysOf(Request.Op op) {
    return switch (op) {
      case Request.DeleteRange delete -> delete.keys();
      case Request.Range range -> range.keys();
      case Request.Put put -> KeyRange.of(put.key(), Bytes.EMPTY);
      default -> throw new AssertionError(op);
    };
  }

  @Test
  void deleteIsFinalIfNoLaterOperationOverlapsIt() throws MalformedException {
    for (int round = 0; round < 2_000; round++) {
      var ops = new ArrayList<Request.Op>();
      for (int left = random.nextInt(8); left >= 0; left--) {
        ops.add(drawOp());
      }
      var expected = new BitSet();
      int deletes = 0;
      for (int i = 0; i < ops.size(); i++) {
        if (ops.get(i) instanceof Request.DeleteRange delete) {
          var later = ops.subList(i + 1, ops.size()).stream().map(FinalDeletesTest::keysOf);
          expected.set(deletes++, later.noneMatch(delete.keys()::overlaps));
        }
      }
      assertThat(FinalDeletes.of(ops)).as("%s", ops).isEqualTo(expected);
    }
  }
}
