package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.core.View;
import java.util.List;
import java.util.function.BiFunction;

/// A key on a lease of the client. It exists while the client holds something or waits for it.
final class OwnedKey implements TrustedLease.User {
  private final View view;
  private final TrustedLease lease;
  private final ByteString key;

  /// The number that the lease has allocated for this key's generated name; 0 if the program has
  /// named the key.
  private final int number;

  private TrustedLease.User owner = () -> {};

  /// The key's create revision; 0 if it is not known.
  private long created;

  /// Whether a request that creates the key may still be on its way.
  private boolean mayReappear;

  private boolean wasMissing;

  private OwnedKey(View view, TrustedLease lease, ByteString key, int number) {
    this.view = view;
    this.lease = lease;
    this.key = key;
    this.number = number;
    lease.enter(this);
    lease.keys().add(key);
  }

  /// Chooses an unused key, and does not create it yet.
  static OwnedKey numbered(View view, TrustedLease lease, String prefix) {
    int number = lease.takeNumber();
    return new OwnedKey(
        view,
        lease,
        ByteString.copyFromUtf8(prefix + Long.toHexString(lease.id()) + "-" + number),
        number);
  }

  static OwnedKey named(View view, TrustedLease lease, ByteString key) {
    return new OwnedKey(view, lease, key, 0);
  }

  ByteString key() {
    return key;
  }

  TrustedLease lease() {
    return lease;
  }

  long created() {
    return created;
  }

  void onCreated(long revision) {
    created = revision;
  }

  /// Hands the key over to a new owner.
  ///
  /// @param next receives the events of the lease from now on
  void passTo(TrustedLease.User next) {
    owner = next;
  }

  @Override
  public void onDoubt() {
    owner.onDoubt();
  }

  @Override
  public void onLost() {
    owner.onLost();
  }

  @Override
  public Promise<Done> onExit() {
    return owner.onExit();
  }

  PutRequest put(ByteString value) {
    return PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease.id()).build();
  }

  /// Returns a transaction that creates the key unless it exists. [#createRevision] reads the
  /// response.
  TxnRequest putIfAbsent(ByteString value) {
    var read = Keys.operation(Keys.single(key).range().setKeysOnly(true));
    return TxnRequest.newBuilder()
        .addCompare(Keys.isCreatedAt(key, 0))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(value)))
        .addFailure(read)
        .build();
  }

  /// Returns the key's create revision from the response to [#putIfAbsent].
  ///
  /// @param revision the revision of the outermost transaction
  static long createRevision(TxnResponse response, long revision) {
    return response.getSucceeded()
        ? revision
        : response.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
  }

  Promise<TxnResponse> create(Task task, TxnRequest request) {
    return create(task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), request));
  }

  /// Starts a call that may create the key.
  <A> Promise<A> create(Call<?, A> call) {
    var result = call.start();
    result.handle(
        response -> mayReappear |= call.hasStrayAttempt(),
        why -> {
          mayReappear |= call.hasStrayAttempt() && !why.is(Status.Code.UNIMPLEMENTED);
          loseIfGone(why);
        });
    return result;
  }

  /// Changes the key's value, if the key is still on its lease. So a request that arrives late does
  /// not create the key again.
  ///
  /// @return whether the key exists
  Promise<Boolean> update(Task task, ByteString value) {
    var request =
        TxnRequest.newBuilder()
            .addCompare(isOnLease())
            .addSuccess(RequestOp.newBuilder().setRequestPut(put(value)))
            .build();
    return task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), request)
        .start()
        .map(TxnResponse::getSucceeded);
  }

  private Compare isOnLease() {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.LEASE)
        .setLease(lease.id())
        .build();
  }

  /// Marks the lease as lost if the error says that the lease or its whole group does not exist.
  private void loseIfGone(CallError why) {
    if (why.is(Status.Code.NOT_FOUND)) {
      lease.lose();
    }
  }

  /// Reads the key now and after each change, until the result is cancelled or the lease ends.
  ///
  /// @param delay nanoseconds until the first read
  Task follow(long delay, BiFunction<Task, List<KeyValue>, Promise<Done>> reaction) {
    var task = lease.begin(view.inBackground());
    task.after(
        delay,
        () ->
            Changes.follow(
                task,
                Keys.single(key).range().build(),
                found -> reaction.apply(task, found.getKvsList()),
                this::loseIfGone));
    return task;
  }

  /// Deletes the key. If no node answers in time, the deletion continues in the background.
  ///
  /// A delayed request may still create the key again. In that case the lease is retired, so that
  /// it takes no new keys and ends soon. Until then the key is watched, and deleted if it
  /// reappears.
  Promise<Done> release() {
    owner = () -> {};
    if (mayReappear) {
      lease.retire();
    }
    var deleted = delete(lease.begin(view.retryingFor(0)).restarted());
    deleted.handle(done -> leave(!mayReappear), why -> leave(false));
    return deleted.ended();
  }

  private void leave(boolean isGoneForGood) {
    if (!isGoneForGood) {
      lease.retire();
      follow(
          0,
          (task, found) ->
              found.stream().anyMatch(each -> each.getLease() == lease.id())
                  ? delete(task)
                  : Promise.done());
    } else if (created > 0) {
      lease.returnNumber(number);
    }
    lease.keys().remove(key);
    lease.leave(this);
  }

  /// Deletes the key only if it still belongs to this object, because a deletion that arrives late
  /// must not delete a later key of the same name.
  private Promise<Done> delete(Task task) {
    var isOurs = created > 0 && !mayReappear ? Keys.isCreatedAt(key, created) : isOnLease();
    var deletion = DeleteRangeRequest.newBuilder().setKey(key);
    var request =
        TxnRequest.newBuilder()
            .addCompare(isOurs)
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deletion))
            .build();
    var call = task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), request);
    return call.start()
        .map(response -> {
          wasMissing |= !response.getSucceeded() && !call.hasStrayAttempt();
          return Done.DONE;
        });
  }

  /// Whether the release of the key has shown that somebody else had already deleted it.
  boolean wasMissing() {
    return wasMissing;
  }
}
