package io.quorate.client.core.cache;

import io.grpc.Status;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.History;
import io.quorate.client.core.Instants;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.SharedResource;
import io.quorate.client.core.Task;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// The leases that make the entries of a cache expire. All entries that a client stores within one
/// time interval share one lease, whose TTL is the length of that interval plus the entries' time
/// to live. The lease is never renewed.
final class EntryLeases {
  private static final int WINDOWS_PER_LIFE = 10;

  private static final class Lease {
    final long id;
    final Task task;
    final History history;
    final Instants requested;
    boolean isGone;

    Lease(long id, Task task, Instants requested) {
      this.id = id;
      this.task = task;
      this.history = task.group().history();
      this.requested = requested;
    }
  }

  private final long lifeSeconds;
  private final long windowSeconds;
  private final SharedResource<Lease> current = new SharedResource<>(this::grant, this::isOpen);

  EntryLeases(long lifeSeconds) {
    this.lifeSeconds = lifeSeconds;
    this.windowSeconds = Math.max(1, lifeSeconds / WINDOWS_PER_LIFE);
  }

  /// Makes a write with the id of the current lease. If that lease is gone, the write has had no
  /// effect, and is repeated once with a new one.
  <T> Promise<T> write(Task task, LongFunction<Promise<T>> write) {
    return attempt(task, write)
        .recover(why -> isLeaseMissing(why) ? attempt(task, write) : Promise.failed(why));
  }

  private <T> Promise<T> attempt(Task task, LongFunction<Promise<T>> write) {
    return current
        .get(task)
        .then(lease -> {
          var result = write.apply(lease.id);
          result.handle(done -> {}, why -> lease.isGone |= isLeaseMissing(why));
          return result;
        });
  }

  static boolean isLeaseMissing(CallError why) {
    return why.is(Status.Code.NOT_FOUND) && why.effect() == CallError.Effect.NONE;
  }

  private Promise<Lease> grant(Task task, Consumer<CallError> onRetry) {
    var requested = Instants.now(task.core().loop());
    var request = LeaseGrantRequest.newBuilder().setTTL(lifeSeconds + windowSeconds).build();
    return task.call(Call.Kind.IDEMPOTENT_WRITE, LeaseGrpc.getLeaseGrantMethod(), request)
        .start()
        .map(granted -> new Lease(granted.getID(), task, requested));
  }

  private boolean isOpen(Lease lease) {
    return !lease.isGone
        && lease.history.equals(lease.task.group().history())
        && lease.requested.elapsedNanos(lease.task.core().loop()) < windowSeconds * Loop.SECOND;
  }
}
