package io.quorate.node.queue;

import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.lock.UnlockResponse;
import io.quorate.base.Bytes;
import io.quorate.node.etcd.ServedGroup;
import io.quorate.node.rpc.Rpc;
import java.util.Map;

/// etcd's `Lock`. The oldest key in the queue of a name holds the lock (etcd-L4, L5).
final class LockService {
  private final ServedGroup served;
  private final LocalCalls calls;
  private final OwnerQueue queue;

  LockService(ServedGroup served, LocalCalls calls, OwnerQueue queue) {
    this.served = served;
    this.calls = calls;
    this.queue = queue;
  }

  void addTo(Map<String, Rpc> rpcs) {
    rpcs.put("v3lockpb.Lock/Lock", this::lock);
    rpcs.put("v3lockpb.Lock/Unlock", this::unlock);
  }

  private void lock(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var lock =
        served.admit(metadata, bytes, each -> LockRequest.parseFrom(each.asByteBuffer()), reply);
    if (lock != null) {
      queue.enter(
          metadata,
          new OwnerQueue.Request(
              lock.getName(), lock.getLease(), null, "mutex: session is expired"),
          reply,
          owned -> LockResponse.newBuilder().setHeader(owned.latest()).setKey(owned.key()).build());
    }
  }

  private void unlock(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var unlock =
        served.admit(metadata, bytes, each -> UnlockRequest.parseFrom(each.asByteBuffer()), reply);
    if (unlock != null) {
      calls
          .of(metadata)
          .delete(
              DeleteRangeRequest.newBuilder().setKey(unlock.getKey()).build(),
              why -> LocalCalls.forClient(why).sendTo(reply),
              done -> {
                var response = UnlockResponse.newBuilder().setHeader(done.getHeader()).build();
                reply.complete(Bytes.of(response.toByteArray()));
              });
    }
  }
}
