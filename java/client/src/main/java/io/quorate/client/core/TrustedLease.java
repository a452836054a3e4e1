package io.quorate.client.core;

import com.google.protobuf.ByteString;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseRevokeRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A lease that the client keeps alive for its locks, registrations or sessions. If renewals fail,
/// it goes from held to in doubt, and then to lost.
///
/// The client's own clock decides the state, counted from when it sent the last renewal that was
/// answered. So the lease's users learn of a loss before any node can expire the lease. A lost
/// lease never recovers.
public final class TrustedLease {

  /// Something that depends on the lease, such as a lock, a registration or a pool of sessions.
  public interface User {
    default void onDoubt() {}

    void onLost();

    /// Whether a lost lease is revoked only after this user has left it, however long that takes.
    default boolean delaysRevocation() {
      return false;
    }

    /// Called when the program is about to end. The exit waits for the returned promise.
    default Promise<Done> onExit() {
      return Promise.done();
    }
  }

  private static final double UNDOUBTED_SHARE = 2.0 / 3;
  private static final double TRUSTED_SHARE = 0.9;

  /// The longest time between two checks of the lease's state. Timers stop while the machine is
  /// suspended, so the wall clock has to be read regularly.
  private static final long MAX_CHECK_INTERVAL = Loop.SECOND;

  private final ClientCore core;
  private final long id;
  private final long ttl;

  /// A task that is cancelled when the lease is lost or given up.
  private final Task life;

  private final Renewals renewals;
  private final Set<User> users = new LinkedHashSet<>();

  /// The numbers that were used in the generated names of this lease's keys, and whose keys are
  /// certainly deleted. New keys reuse these names, because a read of a queue has to skip each
  /// distinct deleted key until the history is compacted.
  private final Deque<Integer> freeNumbers = new ArrayDeque<>();

  private final Set<ByteString> keys = new LinkedHashSet<>();

  private int lastNumber;
  private volatile Instants renewed;
  private volatile boolean isOver;
  private boolean isInDoubt;
  private boolean isRetired;
  private Loop.Timer timer = Loop.Timer.NONE;
  private @Nullable Promise<Done> revocation;

  private TrustedLease(Task granting, long id, long seconds, Instants sent) {
    this.core = granting.core();
    this.id = id;
    this.ttl = Renewals.nanos(seconds);
    this.life = core.begin(granting.view().inBackground()).endless();
    this.renewed = sent;
    this.renewals = new Renewals(life.child(), id, new Results());
  }

  /// Grants a lease. Each attempt grants a separate lease, and the leases whose answers are lost
  /// expire without keys.
  static Promise<TrustedLease> grant(Task task, long seconds, Consumer<CallError> onRetry) {
    var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    var call = task.call(Call.Kind.IDEMPOTENT_WRITE, LeaseGrpc.getLeaseGrantMethod(), request);
    return call.onRetry(onRetry)
        .start()
        .then(granted ->
            adopt(task, granted.getID(), granted.getTTL(), call.exchange().sent())
                .map(Promise::of)
                .orElseGet(() -> grant(task, seconds, onRetry)));
  }

  /// Begins to renew a lease that was just granted.
  ///
  /// @param sent a time before the grant
  /// @return the lease; empty if too little time is left for its first renewal
  static Optional<TrustedLease> adopt(Task task, long id, long seconds, Instants sent) {
    if (sent.elapsedNanos(task.core().loop()) > Renewals.nanos(seconds) / 2) {
      return Optional.empty();
    }
    var lease = new TrustedLease(task, id, seconds, sent);
    task.core().add(lease);
    task.group().history().onEnd(lease.life.cancellation(), why -> lease.lose());
    lease.renewals.begin(seconds);
    lease.check();
    return Optional.of(lease);
  }

  public long id() {
    return id;
  }

  /// Returns the lease's time to live in nanoseconds.
  public long ttl() {
    return ttl;
  }

  /// Whether it is certain that no node has expired the lease. Any thread may call this.
  public boolean isTrusted() {
    return !isOver && trustedNanos() > 0;
  }

  /// The time until the lease is lost, unless it is renewed. Any thread may call this.
  public long trustedNanos() {
    return timeUntil(TRUSTED_SHARE);
  }

  public boolean isInDoubt() {
    return isInDoubt;
  }

  boolean takesUsers() {
    return !isRetired && isTrusted();
  }

  /// Begins work that continues until the lease ends.
  public Task begin(View view) {
    return life.with(view).child();
  }

  private long timeUntil(double share) {
    return (long) (ttl * share) - renewed.elapsedNanos(core.loop());
  }

  private final class Results implements Renewals.Listener {
    @Override
    public void onRenewal(long seconds) {
      if (isTrusted()) {
        renewed = renewals.renewed();
        isInDoubt &= timeUntil(UNDOUBTED_SHARE) <= 0;
      }
      check();
    }

    @Override
    public void onInterruption(CallError why) {}

    @Override
    public void onEnd(CallError why) {
      lose();
    }
  }

  private void check() {
    if (!isTrusted()) {
      lose();
      return;
    }
    boolean becomesDoubtful = !isInDoubt && timeUntil(UNDOUBTED_SHARE) <= 0;
    isInDoubt |= becomesDoubtful;
    long rest = timeUntil(isInDoubt ? TRUSTED_SHARE : UNDOUBTED_SHARE);
    timer.cancel();
    timer = life.after(Math.min(rest, MAX_CHECK_INTERVAL), this::check);
    if (becomesDoubtful) {
      List.copyOf(users).forEach(User::onDoubt);
    }
  }

  /// Declares the lease lost, and tells all its users. The lease is revoked when all users have
  /// left it, or at the time at which it could have expired. The revocation is needed because a new
  /// leader would give the lease a whole TTL again.
  public void lose() {
    if (!isOver) {
      long rest = Math.max(timeUntil(1), (long) (ttl * (1 - TRUSTED_SHARE)));
      end();
      if (revocation == null && users.stream().noneMatch(User::delaysRevocation)) {
        timer = core.begin(life.view()).after(users.isEmpty() ? 0 : rest, this::discard);
      }
    }
  }

  private void end() {
    if (!isOver) {
      isOver = true;
      isRetired = true;
      life.cancel();
      List.copyOf(users).forEach(User::onLost);
    }
  }

  public void enter(User user) {
    users.add(user);
  }

  public void leave(User user) {
    users.remove(user);
    if (isRetired && users.isEmpty()) {
      discard();
    }
  }

  /// Retires the lease, so that new keys use another one. The retired lease is revoked when its
  /// last user leaves.
  public void retire() {
    isRetired = true;
  }

  /// Revokes the lease in the background.
  Promise<Done> discard() {
    timer.cancel();
    var result = revocation;
    if (result == null) {
      result = new Promise<>();
      revocation = result;
      result.whenEnded(() -> core.remove(this));
      revoke(core.begin(life.view()).endless()).forwardTo(result);
    }
    return result;
  }

  Promise<Done> revoke(Task task) {
    end();
    var request = LeaseRevokeRequest.newBuilder().setID(id).build();
    return task.with(life.view())
        .call(Call.Kind.IDEMPOTENT_WRITE, LeaseGrpc.getLeaseRevokeMethod(), request)
        .start()
        .ended();
  }

  Promise<Done> prepareExit() {
    return Promise.allEnded(List.copyOf(users).stream().map(User::onExit).toList())
        .then(done -> discardIfUnused());
  }

  Promise<Done> discardIfUnused() {
    return users.isEmpty() ? discard() : Promise.done();
  }

  /// Returns the keys that the users of this lease have attached to it.
  public Set<ByteString> keys() {
    return keys;
  }

  /// Returns an unused number for the name of the next key on this lease.
  public int takeNumber() {
    return freeNumbers.isEmpty() ? ++lastNumber : freeNumbers.removeFirst();
  }

  /// Frees a number for use in the name of a later key.
  ///
  /// @param number the number of a key which no request can change any more
  public void returnNumber(int number) {
    freeNumbers.addLast(number);
  }
}
