package io.quorate.simulation.lab;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.lab.Clients.Request;
import java.util.function.Consumer;

/// Two clients share a lock. The first is paused while it holds it.
final class FenceScript {
  private static final int SHORT_TTL = 2;
  private static final int LONG_TTL = 600;

  /// @param token the create revision of the lock's key
  private record Holder(String name, int node, ByteString key, long token) {}

  private final Stage stage;

  FenceScript(Stage stage) {
    this.stage = stage;
  }

  void begin() {
    stage.at(
        50,
        () -> {
          stage.note(
              "Client A takes the lock with a short lease. Each of its writes will carry its"
                  + " fencing token, which is the revision at which it asked for the lock.");
          acquire("A", stage.leader(), SHORT_TTL, first -> write(first, () -> pause(first)));
        });
  }

  private void pause(Holder first) {
    stage.note(
        "A is paused, as by a long garbage collection, and does not renew its lease. Client B waits"
            + " for the lock.");
    acquire(
        "B",
        stage.next(first.node, 1),
        LONG_TTL,
        second -> write(second, () -> stage.after(300, () -> resume(first))));
  }

  private void resume(Holder first) {
    stage.note("A wakes up, believes that it still holds the lock, and writes with its old token.");
    write(
        first,
        () -> stage.clients.send(first.node, Clients.get("owner", Consistency.LINEARIZABLE)));
  }

  private void acquire(String name, int node, int ttl, Consumer<Holder> then) {
    var grant =
        new Request<>(
            "%s: grant a lease of %s s".formatted(name, ttl),
            "etcdserverpb.Lease/LeaseGrant",
            Rpc.Metadata.NONE,
            LeaseGrantRequest.newBuilder().setTTL(ttl).build(),
            LeaseGrantResponse.parser(),
            lease -> "granted for %s s".formatted(lease.getTTL()));
    stage.clients.send(
        node,
        grant,
        lease ->
            stage.clients.send(
                node,
                lock(name, lease.getID()),
                held -> readToken(name, node, held.getKey(), then)));
  }

  private static Request<LockResponse> lock(String name, long lease) {
    return new Request<>(
        name + ": lock",
        "v3lockpb.Lock/Lock",
        Rpc.Metadata.NONE,
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).setLease(lease).build(),
        LockResponse.parser(),
        held -> "holds the lock");
  }

  private void readToken(String name, int node, ByteString key, Consumer<Holder> then) {
    var read =
        new Request<>(
            name + ": read the token",
            "etcdserverpb.KV/Range",
            Rpc.Metadata.NONE,
            RangeRequest.newBuilder().setKey(key).build(),
            RangeResponse.parser(),
            found ->
                found.getKvsCount() == 0
                    ? "the lock is lost"
                    : "token " + found.getKvs(0).getCreateRevision());
    stage.clients.send(
        node,
        read,
        found ->
            found
                .getKvsList()
                .forEach(kv -> then.accept(new Holder(name, node, key, kv.getCreateRevision()))));
  }

  /// A guarded write: it takes effect only while the holder's key exists.
  private void write(Holder holder, Runnable then) {
    var fence =
        Compare.newBuilder()
            .setKey(holder.key)
            .setTarget(Compare.CompareTarget.CREATE)
            .setResult(Compare.CompareResult.EQUAL)
            .setCreateRevision(holder.token);
    var put = RequestOp.newBuilder().setRequestPut(Clients.putOf("owner", holder.name));
    var write =
        new Request<>(
            "%s: put owner=%s with token %s".formatted(holder.name, holder.name, holder.token),
            "etcdserverpb.KV/Txn",
            Rpc.Metadata.NONE,
            TxnRequest.newBuilder().addCompare(fence).addSuccess(put).build(),
            TxnResponse.parser(),
            result -> result.getSucceeded() ? "stored" : "stopped by the fence");
    stage.clients.send(holder.node, write, result -> then.run());
  }
}
