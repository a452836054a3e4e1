package io.quorate.client.core.cache;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.History;
import io.quorate.client.core.Instants;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Renewals;
import io.quorate.client.core.SharedResource;
import io.quorate.client.core.Task;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The lease that shows that the owner of a [ChangeHold] is alive. The owner relies on it for ten
/// seconds after a renewal. The nodes keep it for the timeout of changes beyond that, so an owner
/// that is cut off has that long to finish a write which it can no longer stop.
///
/// The lease is never revoked, because a thread may still change the source after its client has
/// been closed.
final class ChangeLease {
  private static final long TRUSTED_SECONDS = 10;
  private static final long RENEWAL_PAUSE = 2 * Loop.SECOND;

  private static final class Lease {
    final long id;
    final Task task;
    final History history;
    Instants renewed;
    boolean isGone;

    Lease(long id, Task task, Instants requested) {
      this.id = id;
      this.task = task;
      this.history = task.group().history();
      this.renewed = requested;
    }

    boolean mayExist() {
      return !isGone && history.equals(task.group().history());
    }

    boolean isTrusted() {
      return mayExist() && renewed.elapsedNanos(task.core().loop()) < TRUSTED_SECONDS * Loop.SECOND;
    }
  }

  private final long timeoutSeconds;
  private final SharedResource<Lease> current = new SharedResource<>(this::grant, Lease::mayExist);
  private @Nullable Lease latest;
  private @Nullable Task life;

  /// Grants no lease yet.
  ///
  /// @param timeoutSeconds [CacheProtocol#NO_TIMEOUT] if changes need no lease
  ChangeLease(long timeoutSeconds) {
    this.timeoutSeconds = timeoutSeconds;
  }

  /// Renews each lease that is granted, until the task is cancelled.
  void begin(Task task) {
    life = task;
  }

  /// The wall time before which a change must have begun to have outlasted a whole lease.
  long overdueMillis(Loop loop) {
    return timeoutSeconds == CacheProtocol.NO_TIMEOUT
        ? Long.MIN_VALUE
        : loop.wallMillis() - (TRUSTED_SECONDS + timeoutSeconds) * 1_000;
  }

  /// Makes a write with the id of a trusted lease, or with 0 if changes have no timeout. If the
  /// lease is gone, the write has had no effect, and is repeated once with a new one.
  <T> Promise<T> write(Task task, LongFunction<Promise<T>> write) {
    return timeoutSeconds == CacheProtocol.NO_TIMEOUT
        ? write.apply(0)
        : attempt(task, write)
            .recover(why ->
                EntryLeases.isLeaseMissing(why) ? attempt(task, write) : Promise.failed(why));
  }

  private <T> Promise<T> attempt(Task task, LongFunction<Promise<T>> write) {
    return current
        .get(task)
        .then(lease -> noting(lease, confirm(task, lease.id).then(done -> write.apply(lease.id))));
  }

  /// Succeeds if a lease will last for at least the timeout of changes. It calls a node only if the
  /// last renewal is too long ago.
  Promise<Done> confirm(Task task, long id) {
    var lease = latest;
    if (lease == null || lease.id != id || !lease.mayExist()) {
      return Promise.failed(CallError.leaseGone(id));
    }
    return lease.isTrusted() ? Promise.done() : renew(task, lease);
  }

  private Promise<Lease> grant(Task task, Consumer<CallError> onRetry) {
    var requested = Instants.now(task.core().loop());
    var request = LeaseGrantRequest.newBuilder().setTTL(TRUSTED_SECONDS + timeoutSeconds).build();
    return task.call(Call.Kind.IDEMPOTENT_WRITE, LeaseGrpc.getLeaseGrantMethod(), request)
        .start()
        .map(granted -> {
          var lease = new Lease(granted.getID(), task, requested);
          latest = lease;
          renewLater(lease);
          return lease;
        });
  }

  private void renewLater(Lease lease) {
    var task = life;
    if (task != null && lease.equals(latest) && lease.mayExist()) {
      task.after(
          RENEWAL_PAUSE, () -> renew(task.restarted(), lease).whenEnded(() -> renewLater(lease)));
    }
  }

  private static Promise<Done> renew(Task task, Lease lease) {
    var sent = Instants.now(task.core().loop());
    return noting(lease, Renewals.once(task, lease.id))
        .map(seconds -> {
          lease.renewed = sent;
          return Done.DONE;
        });
  }

  /// Marks a lease as gone if a call finds it missing.
  private static <T> Promise<T> noting(Lease lease, Promise<T> call) {
    call.handle(done -> {}, why -> lease.isGone |= EntryLeases.isLeaseMissing(why));
    return call;
  }
}
