package io.quorate.services.queue;

import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.lock.UnlockResponse;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;

/// etcd's `Lock`. The oldest key in the queue of a name holds the lock (etcd-L4, L5).
final class LockService {
  static final MethodTable<LockService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  LockGrpc.getLockMethod(),
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  call -> OwnerQueue.toEnter(call.keys(), call.request().getName()))
              .at("lock/lock")
              .untimed()
              .unary(LockService::lock),
          ApiMethod.of(
                  LockGrpc.getUnlockMethod(),
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  call -> call.keys().write(KeyUses.key(call.request().getKey())).demand())
              .at("lock/unlock")
              .unary(LockService::unlock));

  private final LocalCalls calls;
  private final OwnerQueue queue;

  LockService(LocalCalls calls, OwnerQueue queue) {
    this.calls = calls;
    this.queue = queue;
  }

  private void lock(Rpc.Metadata metadata, LockRequest lock, Rpc.Reply reply) {
    queue.enter(
        metadata,
        new OwnerQueue.Request(lock.getName(), lock.getLease(), null, Failure.LOCK_KEY_DELETED),
        reply,
        owned -> LockResponse.newBuilder().setHeader(owned.latest()).setKey(owned.key()).build());
  }

  private void unlock(Rpc.Metadata metadata, UnlockRequest unlock, Rpc.Reply reply) {
    calls
        .of(metadata)
        .delete(
            DeleteRangeRequest.newBuilder().setKey(unlock.getKey()).build(),
            why -> reply.fail(LocalCalls.forClient(why)),
            done -> {
              reply.complete(UnlockResponse.newBuilder().setHeader(done.getHeader()));
            });
  }
}
