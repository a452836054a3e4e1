package io.quorate.client.core.recipes;

import io.quorate.api.RangeRequest;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.util.Optional;

/// A queue in the store, for a lock or an election. Each attempt has a key in the directory of the
/// queue, and waits for keys with a lower create revision.
///
/// @param isShared whether an attempt waits only for exclusive ones
public record LockQueue(String directory, boolean isShared) implements Acquirable {
  /// The common prefix of the keys of all locks.
  public static final String LOCKS = "quorate/lock/";

  private static final String ELECTIONS = "quorate/election/";

  /// The prefix of the keys of attempts to get a shared lock. It sorts after the keys of all
  /// exclusive attempts, which begin with a hexadecimal digit, as the keys of etcd's clients do.
  private static final String SHARED = "read-";

  public static LockQueue ofLock(String name, boolean isShared) {
    return new LockQueue(directory(LOCKS, name), isShared);
  }

  public static LockQueue ofElection(String name) {
    return new LockQueue(directory(ELECTIONS, name), false);
  }

  public boolean isElection() {
    return directory.startsWith(ELECTIONS);
  }

  /// The directory for a name. Slashes are escaped, because they would put the keys into the
  /// directory of another queue.
  static String directory(String parent, String name) {
    return parent + name.replace("%", "%25").replace("/", "%2F") + "/";
  }

  /// The name of the lock that a key is for.
  public static String lockOf(String key) {
    var encoded = key.substring(LOCKS.length(), Math.max(key.lastIndexOf('/'), LOCKS.length()));
    return encoded.replace("%2F", "/").replace("%25", "%");
  }

  /// Whether a key in a lock's queue belongs to an attempt to get the lock in shared mode.
  public static boolean isSharedKey(String key) {
    return key.startsWith(SHARED, key.lastIndexOf('/') + 1);
  }

  public String keyPrefix() {
    return isShared ? directory + SHARED : directory;
  }

  /// Returns the range of the keys that can block an attempt. The attempt waits for those of them
  /// that are older than its own key.
  Keys blockers() {
    return isShared ? Keys.between(directory, directory + SHARED) : Keys.below(directory);
  }

  /// Returns a request that reads the oldest key in the queue.
  public RangeRequest head() {
    return Keys.below(directory).oldest();
  }

  @Override
  public Promise<Optional<Hold>> acquire(Task task, Claim claim, long limit) {
    return new Acquisition(
            Acquisition.limited(task, limit),
            this,
            claim,
            task.now() + limit,
            round -> Promise.of(false))
        .start();
  }
}
