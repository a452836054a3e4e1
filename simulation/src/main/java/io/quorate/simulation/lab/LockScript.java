package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;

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
import io.quorate.api.mvcc.KeyValue;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.lab.Clients.Request;
import io.quorate.simulation.lab.Recording.Field;
import io.quorate.simulation.lab.Recording.Tone;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The lab's scenes in which two clients share a lock. The first client is paused while it holds
/// the lock.
final class LockScript {
  private static final String KEY = "owner";
  private static final String STOPPED = "stopped by the fence";

  /// A client that contends for the lock, with its lease and its fencing token.
  private static final class Contender {
    final String name;
    final int node;
    final int ttl;

    /// The id of the client's lease. The client's key in the lock's queue ends with this number in
    /// hexadecimal.
    final long lease;

    ByteString key = ByteString.EMPTY;

    /// The client's fencing token, which is the create revision of its key; 0 until it holds the
    /// lock.
    long token;

    /// The time at which the client got its lease, in microseconds.
    long grantedAt;

    Contender(String name, int node, int ttl) {
      this.name = name;
      this.node = node;
      this.ttl = ttl;
      this.lease = Long.parseLong(name, 16);
    }
  }

  private final Stage stage;
  private final Contender first = new Contender("A", N1, 2);
  private final Contender second = new Contender("B", N2, 60);
  private boolean isPaused;

  LockScript(Stage stage) {
    this.stage = stage;
    stage.showBoard("lock", () -> "The lock", this::board);
  }

  void fence() {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> acquire(first))
        .until(() -> first.token > 0)
        .note(() ->
            "A takes the lock with a lease of 2 seconds. If A does not renew the lease, the lock is freed, so a dead client cannot block the others. A also gets a number, its fencing token: %s."
                .formatted(first.token))
        .then(() -> write(first, "A"))
        .until(() -> clients.isServed("A"))
        .settle()
        .note(
            "A writes, and sends its token along. The store checks that this token still belongs to"
                + " the lock. It does, so the write is stored.")
        .at(300)
        .then(this::pauseFirst)
        .at(1_300)
        .until(() -> queue().equals(List.of(first, second)))
        .note(
            "A freezes, as in a long garbage collection, and does not renew its lease. B"
                + " asks for the lock with a lease of 60 seconds, which outlasts the scene, and"
                + " waits.")
        .until(() -> second.token > 0)
        .note(() ->
            "The lease has expired, and the lock has passed to B with the higher token %s. A is frozen, and does not notice."
                .formatted(second.token))
        .then(() -> write(second, "B"))
        .until(() -> clients.isServed("B"))
        .after(200)
        .then(this::resumeFirst)
        .midFlight()
        .note(
            "B has written. Now A wakes up. It still believes that it holds the lock, and writes"
                + " with its old token.")
        .until(() -> clients.answerTo("A").equals(STOPPED))
        .after(20)
        .note(
            "The write reaches the log, but the check of its token fails on every node. It changes"
                + " nothing, and the data still say owner=B.")
        .after(10)
        .lesson(
            "A lease frees the lock of a silent client, but cannot stop that client. Only the"
                + " receiver of a write can, by checking the token. That check is the fence.");
  }

  /// Writes the scene about a lock without fencing. Its notes are at fixed times, because the page
  /// plays the run of a deliberately broken implementation beside it, on the same clock.
  void noFence() {
    stage
        .script
        .at(50)
        .then(() -> acquire(first))
        .until(() -> first.token > 0)
        .then(() -> write(first, "A"))
        .at(300)
        .then(this::pauseFirst)
        .until(() -> second.token > 0)
        .then(() -> write(second, "B"))
        .at(2_600)
        .until(() -> stage.allHave(KEY + "=B"))
        .note(
            "A has frozen, and its lease of 2 s has expired. B holds the lock, and has"
                + " written. It chose a lease of 60 s, which outlasts the scene. So far the runs"
                + " are the same. Next, A wakes up and writes with its old token.")
        .at(2_610)
        .then(this::resumeFirst)
        .at(2_700)
        .note(() ->
            stage.allHave(KEY + "=B")
                ? "The store refuses the old token. B’s value stays."
                : "The store takes the write. A has overwritten B’s value while B holds the lock.")
        .at(2_710)
        .lesson(
            "The lock worked in both runs, and all replicas agree. Yet the second run has wrong"
                + " data. A lock alone protects nothing: guard each write with its token.");
  }

  private void pauseFirst() {
    isPaused = true;
    acquire(second);
  }

  private void resumeFirst() {
    isPaused = false;
    write(first, "A2");
  }

  /// The clients whose keys are in the first node's store. The first of them holds the lock.
  private List<Contender> queue() {
    return places().stream().map(key -> key.getLease() == first.lease ? first : second).toList();
  }

  private List<KeyValue> places() {
    return stage.stores.keys(N1, Node.DEFAULT_GROUP).stream()
        .filter(key -> key.getLease() != 0)
        .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
        .toList();
  }

  private List<Field> board() {
    var queue = queue();
    if (queue.isEmpty()) {
      return Stream.of("Holder", "Token", "Lease", "Waiting")
          .map(label -> new Field(label, "none", Tone.IDLE))
          .toList();
    }
    var holder = queue.getFirst();
    boolean isFrozen = isPaused && holder.equals(first);
    return List.of(
        new Field(
            "Holder", holder.name + (isFrozen ? ", frozen" : ""), isFrozen ? Tone.BAD : Tone.GOOD),
        new Field("Token", String.valueOf(places().getFirst().getCreateRevision()), Tone.GOOD),
        new Field(
            "Lease",
            "of %s s".formatted(holder.ttl),
            Tone.PENDING,
            holder.grantedAt,
            holder.grantedAt + holder.ttl * 1_000_000L),
        queue.size() > 1
            ? new Field("Waiting", queue.getLast().name, Tone.PENDING)
            : new Field("Waiting", "none", Tone.IDLE));
  }

  private void acquire(Contender client) {
    var grant =
        new Request<>(
            "grant a lease of %s s".formatted(client.ttl),
            "etcdserverpb.Lease/LeaseGrant",
            Rpc.Metadata.NONE,
            LeaseGrantRequest.newBuilder().setID(client.lease).setTTL(client.ttl).build(),
            LeaseGrantResponse.parser(),
            lease -> "granted for %s s".formatted(lease.getTTL()));
    stage.clients.send(
        client.name,
        client.node,
        grant,
        lease -> {
          client.grantedAt = stage.recorder.now();
          stage.clients.send(
              client.name,
              client.node,
              lock(client.lease),
              held -> readToken(client, held.getKey()));
        });
  }

  private static Request<LockResponse> lock(long lease) {
    return new Request<>(
        "lock",
        "v3lockpb.Lock/Lock",
        Rpc.Metadata.NONE,
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).setLease(lease).build(),
        LockResponse.parser(),
        held -> "holds the lock");
  }

  private void readToken(Contender client, ByteString key) {
    var read =
        new Request<>(
            "read the token",
            "etcdserverpb.KV/Range",
            Rpc.Metadata.NONE,
            RangeRequest.newBuilder().setKey(key).build(),
            RangeResponse.parser(),
            found ->
                found.getKvsCount() == 0
                    ? "the lock is lost"
                    : "token " + found.getKvs(0).getCreateRevision());
    client.key = key;
    stage.clients.send(
        client.name,
        client.node,
        read,
        found -> found.getKvsList().forEach(kv -> client.token = kv.getCreateRevision()));
  }

  /// Sends a write that is guarded by the lock, so that it takes effect only while the holder's key
  /// exists.
  private void write(Contender holder, String value) {
    var fence =
        Compare.newBuilder()
            .setKey(holder.key)
            .setTarget(Compare.CompareTarget.CREATE)
            .setResult(Compare.CompareResult.EQUAL)
            .setCreateRevision(holder.token);
    var put = RequestOp.newBuilder().setRequestPut(Clients.putOf(KEY, value));
    var entry = EntryFormatter.guarded(KEY + "=" + value, holder.token);
    var write =
        new Request<>(
            "put " + entry,
            "etcdserverpb.KV/Txn",
            Rpc.Metadata.NONE,
            TxnRequest.newBuilder().addCompare(fence).addSuccess(put).build(),
            TxnResponse.parser(),
            result -> result.getSucceeded() ? "stored" : STOPPED);
    stage.clients.send(
        holder.name,
        holder.node,
        write,
        result -> {
          if (!result.getSucceeded()) {
            stage.recorder.onRefused(entry);
          }
        });
  }
}
