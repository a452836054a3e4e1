package io.quorate.client.core.cache;

import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Hold;

/// The key in the store that shows an open change of the source. While it exists, no client stores
/// a value for the keys of that change.
public sealed interface ChangeHold {
  /// The create revision of the key.
  long token();

  /// Whether the key stays long enough for a commit that follows at once. Any thread may ask.
  boolean outlastsACommit();

  /// Deletes the key. If that fails, it is repeated in the background, so the result never fails.
  ///
  /// @return whether the key is known to have existed until now
  Promise<Boolean> release(Task task);

  /// A key on a lease, which expires if its client dies or is cut off.
  record Expiring(Hold hold) implements ChangeHold {
    @Override
    public long token() {
      return hold.token();
    }

    @Override
    public boolean outlastsACommit() {
      return hold.isHeld() && hold.lease().trustedNanos() > hold.lease().ttl() / 4;
    }

    @Override
    public Promise<Boolean> release(Task task) {
      return hold.releaseChecking();
    }
  }

  /// A key without a lease. It never expires, because no time limit can tell a dead client from one
  /// that is cut off and still changes the source.
  final class Lasting implements ChangeHold {
    private final long token;
    private final OwedEvictions.Release deletion;
    private final OwedEvictions owed;

    Lasting(long token, OwedEvictions.Release deletion, OwedEvictions owed) {
      this.token = token;
      this.deletion = deletion;
      this.owed = owed;
    }

    @Override
    public long token() {
      return token;
    }

    @Override
    public boolean outlastsACommit() {
      return true;
    }

    @Override
    public Promise<Boolean> release(Task task) {
      return deletion
          .attempt(task.persistent())
          .recover(why -> {
            owed.addRelease(deletion);
            return Promise.of(false);
          });
    }
  }
}
