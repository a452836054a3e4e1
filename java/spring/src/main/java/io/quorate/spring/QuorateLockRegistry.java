package io.quorate.spring;

import io.quorate.client.DistributedLock;
import io.quorate.client.LockListener;
import io.quorate.client.QuorateClient;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.integration.support.locks.LockRegistry;

/// Spring Integration's registry for the locks of [QuorateClient#lock]. The client renews these
/// locks, so a lock does not expire as long as its holder can reach the cluster.
public final class QuorateLockRegistry implements LockRegistry {
  private static final Log LOG = LogFactory.getLog(QuorateLockRegistry.class);

  private final QuorateClient client;
  private final Duration lease;

  /// The locks by name, as weak references. They are kept because a thread can lock again or unlock
  /// only through the same object. The client refers to each lock that is held, so only unused ones
  /// are collected.
  private final Map<String, Entry> locks = new HashMap<>();

  private final ReferenceQueue<DistributedLock> collected = new ReferenceQueue<>();

  private static final class Entry extends WeakReference<DistributedLock> {
    final String name;

    Entry(DistributedLock lock, ReferenceQueue<DistributedLock> queue) {
      super(lock, queue);
      name = lock.name();
    }
  }

  /// Creates a registry whose locks are held through `client`.
  ///
  /// @param lease the time, in whole seconds, after which other instances can take the lock of a
  ///   lost instance
  public QuorateLockRegistry(QuorateClient client, Duration lease) {
    this.client = client;
    this.lease = lease;
  }

  /// Returns the lock whose name is the key's text.
  ///
  /// @param key a text, number, UUID or enum constant. The text of another object may differ
  ///   between instances, which would then not exclude each other
  @Override
  public synchronized DistributedLock obtain(Object key) {
    for (var each = collected.poll(); each != null; each = collected.poll()) {
      locks.remove(((Entry) each).name, each);
    }
    var name = nameOf(Objects.requireNonNull(key, "the key of a lock is null"));
    var entry = locks.get(name);
    var lock = entry == null ? null : entry.get();
    if (lock == null) {
      lock = client.lock(name, lease, new Warning(name));
      locks.put(name, new Entry(lock, collected));
    }
    return lock;
  }

  private static String nameOf(Object key) {
    if (key instanceof Enum<?> constant) {
      return constant.name();
    } else if (key instanceof CharSequence || key instanceof Number || key instanceof UUID) {
      return key.toString();
    }
    throw new IllegalArgumentException(
        "a %s cannot name a lock: pass a text, number, UUID or enum constant"
            .formatted(key.getClass().getName()));
  }

  private record Warning(String name) implements LockListener {
    @Override
    public void onLost() {
      LOG.warn("Lock \"%s\" is lost. Another instance may get it now.".formatted(name));
    }
  }
}
