package io.quorate.spring;

import io.quorate.client.ByteSequence;
import io.quorate.client.Comparison;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/// Keeps ShedLock's locks in Quorate. The key `quorate/shedlock/NAME` holds the time until which
/// the lock is taken.
///
/// While a job runs, its key has a lease of `lockAtMostFor`, which is not renewed. Only the end of
/// that lease frees the lock of a lost instance, so a wrong clock cannot let two jobs overlap. The
/// instances' own clocks are used for `lockAtLeastFor`, and for a lock that is too short for a
/// lease.
///
/// `lockAtMostFor` is a lease in whole seconds, which a failover may extend. A wrong clock
/// therefore cannot let two jobs overlap, unless the time is below two seconds.
public final class QuorateLockProvider implements ExtensibleLockProvider {
  private static final Log LOG = LogFactory.getLog(QuorateLockProvider.class);
  private static final String PREFIX = "quorate/shedlock/";
  private static final Duration SHORTEST_LEASE = Duration.ofSeconds(2);
  private static final long NO_LEASE = 0;

  private final QuorateClient client;

  public QuorateLockProvider(QuorateClient client) {
    this.client = client.writingOnce().reading(Consistency.linearizable());
  }

  /// Tries to take the lock of a job, and returns nothing if the lock is already taken.
  ///
  /// @throws QuorateException if the cluster does not answer. The job must not run in that case
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    // The current time is taken before the lock's key is read, because a failover may delay that
    // read. With a later time, the lock of a job that has just run could seem expired, and the job
    // would run again.
    var now = ClockProvider.now();
    var found = client.get(key(configuration));
    if (found.isEmpty()) {
      return take(configuration, Comparison.absent(key(configuration)));
    }
    return isTaken(found.get(), now)
        ? Optional.empty()
        : take(configuration, Comparison.unchanged(found.get()));
  }

  private static String key(LockConfiguration configuration) {
    return PREFIX + configuration.getName();
  }

  private static boolean isTaken(KeyValue lock, Instant now) {
    try {
      return lock.lease() != NO_LEASE || Instant.parse(lock.value().toString()).isAfter(now);
    } catch (DateTimeParseException e) {
      throw new IllegalStateException(
          "key \"%s\" does not hold the time of a lock: delete it with quorate del, or rename the lock"
              .formatted(lock.key()),
          e);
    }
  }

  private Optional<SimpleLock> take(LockConfiguration configuration, Comparison condition) {
    var atMost = configuration.getLockAtMostFor();
    long lease =
        atMost.compareTo(SHORTEST_LEASE) < 0 ? NO_LEASE : client.leases().grant(atMost).id();
    var put = Put.of(key(configuration), configuration.getLockAtMostUntil().toString());
    // If the commit throws and its outcome is unknown, the lease is not revoked, because it may
    // carry the lock of a job that still runs.
    var result = client.txn().when(condition).then(put.lease(lease)).commit();
    if (!result.succeeded()) {
      discard(lease);
      return Optional.empty();
    }
    return Optional.of(new Held(configuration, result.revision(), lease));
  }

  /// Revokes a lease without waiting for the answer, because a lease that is left over expires by
  /// itself.
  private void discard(long lease) {
    if (lease != NO_LEASE) {
      var unused =
          client
              .async()
              .call(blocking -> {
                blocking.leases().revoke(lease);
                return lease;
              });
    }
  }

  private final class Held extends AbstractSimpleLock {
    private final Comparison isOwn;
    private final long lease;

    Held(LockConfiguration configuration, long revision, long lease) {
      super(configuration);
      this.lease = lease;
      this.isOwn =
          new Comparison.OfNumber(
              ByteSequence.of(key(configuration)),
              Comparison.Field.MOD_REVISION,
              Comparison.Relation.EQUAL,
              revision);
    }

    /// Releases the lock, even in a job that a shutdown has interrupted. It does not throw if the
    /// lock was already lost, because ShedLock defines `lockAtMostFor` as a regular end of a lock.
    @Override
    protected void doUnlock() {
      boolean wasInterrupted = Thread.interrupted();
      try {
        var until = lockConfiguration.getLockAtLeastUntil().toString();
        var unlock = client.txn().when(isOwn).then(Put.of(key(lockConfiguration), until));
        if (!unlock.commit().succeeded()) {
          LOG.warn(
              "Job \"%s\" has outlived its lock, so another instance may have run it too. Check lockAtMostFor."
                  .formatted(lockConfiguration.getName()));
        }
        discard(lease);
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      if (!ClockProvider.now().isBefore(lockConfiguration.getLockAtMostUntil())) {
        return Optional.empty();
      }
      var extended = take(next, isOwn);
      extended.ifPresent(lock -> discard(lease));
      return extended;
    }
  }
}
