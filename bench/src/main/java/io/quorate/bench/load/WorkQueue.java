package io.quorate.bench.load;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;

/// A prefix that was used as a queue: many deleted keys, and a few live keys after them. The values
/// are empty, like the values of a lock's waiters.
public final class WorkQueue {
  private static final String PREFIX = "/queue/";
  private static final int LIVE = 10;
  private static final int BATCH = 100;

  private final KVGrpc.KVBlockingStub stub;
  private final int deleted;

  /// Fills the queue with keys, and deletes the first `deleted` of them.
  public WorkQueue(Channel channel, int deleted) {
    this.stub = KVGrpc.newBlockingStub(channel);
    this.deleted = deleted;
    for (int first = 0; first < deleted; first += BATCH) {
      int end = Math.min(first + BATCH, deleted);
      var puts = TxnRequest.newBuilder();
      for (int number = first; number < end; number++) {
        puts.addSuccess(RequestOp.newBuilder().setRequestPut(put(number)));
      }
      stub.txn(puts.build());
      var delete = DeleteRangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(end));
      Dataset.expect("deleted keys", end - first, stub.deleteRange(delete.build()).getDeleted());
    }
    for (int number = deleted; number < deleted + LIVE; number++) {
      stub.put(put(number));
    }
  }

  private static ByteString key(int number) {
    return Dataset.key(PREFIX, number);
  }

  private static PutRequest put(int number) {
    return PutRequest.newBuilder().setKey(key(number)).build();
  }

  /// Gets the live key with the lowest creation revision.
  public void oldest() {
    var response =
        stub.range(
            RangeRequest.newBuilder()
                .setKey(key(0))
                .setRangeEnd(key(Integer.MAX_VALUE))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(1)
                .build());
    Dataset.expect("keys with limit 1", 1, response.getKvsCount());
    var oldest = response.getKvs(0).getKey();
    if (!oldest.equals(key(deleted))) {
      throw new IllegalStateException(oldest.toStringUtf8() + " is not the oldest key");
    }
  }
}
