package io.quorate.base.accounts;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;

/// The accounts of a node's callers, and the single limit for all memory that the node holds on
/// behalf of clients.
///
/// Any account may use the first three quarters of the limit. The last quarter is reserved for
/// *small* accounts. It is divided equally on each level of the tree, and an account is small while
/// it holds no more than its share.
///
/// Shares shrink when further accounts appear, but the earlier accounts keep what they hold, so
/// together they could take all the memory. So the accounts that are small on one level must leave
/// a sixteenth of the limit free for those that are small on a higher level. Many connections then
/// cannot crowd out another address, nor many addresses another user, nor many users another group.
public final class AccountTree {
  /// The group name under which a call is accounted if its caller is not known or its group does
  /// not exist. No real group can have this name.
  public static final String STRANGERS = "(strangers)";

  /// The minimum interval between two checks of the streams that wait for memory. There may be many
  /// such streams.
  private static final long WAKE_NANOS = 5_000_000;

  /// The clock, the timers and the log of the node.
  public interface Ports {
    /// Returns the monotonic time in nanoseconds.
    long now();

    void after(long delayNanos, Runnable action);

    void log(String line);
  }

  private record Waiter(long bytes, boolean isResponse, Runnable then) {}

  private final long limit;
  private final long maxConnections;
  private final Ports ports;
  private final Account root = new Account("", null);
  private final Evictions evictions = new Evictions(this);
  private final Map<Charge, Waiter> waiters = new LinkedHashMap<>();
  private long unreadBytes;
  private long replicatedBytes;
  private long uses;
  private boolean isWakePlanned;

  /// Creates a tree with a limit on the memory of all clients.
  ///
  /// @param descriptors the number of file descriptors that the connections of clients may use
  public AccountTree(long limit, long descriptors, Ports ports) {
    this.limit = limit;
    this.maxConnections = Math.min(descriptors, limit / 2 / Prices.CONNECTION_BYTES);
    this.ports = ports;
  }

  /// A tree that never refuses or evicts, and so needs no clock.
  public static AccountTree unlimited() {
    return new AccountTree(
        Long.MAX_VALUE / 2,
        Long.MAX_VALUE,
        new Ports() {
          @Override
          public long now() {
            return 0;
          }

          @Override
          public void after(long delayNanos, Runnable action) {}

          @Override
          public void log(String line) {}
        });
  }

  /// Registers a new connection. If the node then has too many connections, it closes one of the
  /// account that has the most.
  public Client connect(String address, Runnable close) {
    var client = new Client(this, address, close, true);

    if (root.connections() > maxConnections) {
      evictions.reduceConnections(maxConnections);
    }
    return client;
  }

  /// Opens the charge of a call that has no connection of its own.
  ///
  /// @param end the action that ends the call if it is evicted
  public Charge openAlone(String address, Runnable end, long bytes) {
    return new Client(this, address, end, false).open(bytes);
  }

  /// The root account. Its children are the accounts of the groups.
  public Account root() {
    return root;
  }

  public long limit() {
    return limit;
  }

  /// Returns the total memory that counts towards the limit.
  public long bytes() {
    return root.bytes() + replicatedBytes;
  }

  /// The size of the responses that clients have not read.
  public long unreadBytes() {
    return unreadBytes;
  }

  /// Sets the memory of the leases and other replicated state of all groups. No eviction frees it,
  /// so it counts only up to half of the limit.
  public void setReplicatedBytes(long bytes) {
    long before = replicatedBytes;
    replicatedBytes = Math.min(bytes, limit / 2);
    onChange(replicatedBytes - before);
  }

  /// The number of connections and forwarded calls that the node has ended to make room.
  public long evicted() {
    return evictions.count();
  }

  Ports ports() {
    return ports;
  }

  long nextUse() {
    return ++uses;
  }

  // The methods below decide whether an account has room for more memory.

  boolean hasRoom(Charge charge, long more) {
    boolean fits = fits(charge, more, 0, bytes());

    if (!fits) {
      evictions.onShortage();
    }
    return fits;
  }

  boolean mustResponseWait(Charge charge, long more) {
    return mustResponseWait(charge, more, bytes());
  }

  private boolean mustResponseWait(Charge charge, long more, long held) {
    long earlier = charge.client().responseBytes();
    return earlier > 0 && !fits(charge, more, earlier, held);
  }

  /// Whether a charge may grow by `more` bytes.
  ///
  /// @param margin the bytes that must remain of the account's share of the reserved memory
  /// @param held the bytes that all accounts hold together
  private boolean fits(Charge charge, long more, long margin, long held) {
    // A node that holds little memory admits any amount, so that even the largest response fits.
    if (held + more <= limit / 4 * 3 || held <= limit / 16) {
      return true;
    }
    int level = highestSmallLevel(charge, more + margin);
    return level > 0 && held + more <= limit - (level - 1) * (limit / 16);
  }

  /// Returns the tree level closest to the root on which the charge's account, or an ancestor of
  /// it, would still be *small* with `more` bytes added, or 0 if there is no such level. An account
  /// is small while it holds no more than its share of the reserved quarter of the memory limit.
  int highestSmallLevel(Charge charge, long more) {
    int level = 0;
    // A forwarded call counts as a client of its own. Its own account holds only that call and
    // would always be within its share of the reserved memory, so the search starts at the parent
    // account.
    var first = charge.client().isConnection() ? charge.account() : charge.account().parent();

    for (var each = first; each != null && each.level() > 0; each = each.parent()) {
      if (each.bytes() + more <= each.partOf(limit / 4)) {
        level = each.level();
      }
    }
    return level;
  }

  boolean admits(Charge charge, long more) {
    if (hasRoom(charge, more)) {
      return true;
    }
    // Unread responses do not count towards the threshold for an eviction, because their memory
    // becomes free anyway: their clients either read them or are evicted after a timeout.
    if (highestSmallLevel(charge, more) > 0 && bytes() - unreadBytes > limit / 4 * 3) {
      evictions.evictLargest();
      return bytes() + more <= limit;
    }
    evictions.onRefusal();
    return false;
  }

  void onChange(long more) {
    if (more > 0 && bytes() - unreadBytes > limit) {
      evictions.evictLargest();
    } else if (more < 0 && !waiters.isEmpty()) {
      planWake();
    }
  }

  /// Records that the unread responses of a charge have changed by `more` bytes.
  ///
  /// @param left the unread bytes of the charge after the change
  void onUnread(Charge charge, long more, long left) {
    unreadBytes += more;
    evictions.onUnread(charge, more, left);
  }

  // The methods below manage the streams and responses that wait for memory.

  void await(Charge charge, long more, boolean isResponse, Runnable then) {
    waiters.put(charge, new Waiter(more, isResponse, then));
    evictions.onShortage();
  }

  void forget(Charge charge) {
    if (!waiters.isEmpty()) {
      waiters.remove(charge);
    }
  }

  boolean hasWaiters() {
    return !waiters.isEmpty();
  }

  void planWake() {
    if (!isWakePlanned) {
      isWakePlanned = true;
      ports.after(WAKE_NANOS, this::wake);
    }
  }

  private void wake() {
    isWakePlanned = false;
    long promised = 0;

    for (var charge : new ArrayList<>(waiters.keySet())) {
      var waiter = waiters.get(charge);

      if (waiter != null && mayContinue(charge, waiter, bytes() + promised)) {
        // A waiting response that may now continue is not added to `promised`, because it reserves
        // its memory itself.
        promised += waiter.isResponse ? 0 : waiter.bytes;
        waiters.remove(charge);
        waiter.then.run();
      }
    }
  }

  private boolean mayContinue(Charge charge, Waiter waiter, long held) {
    return waiter.isResponse
        ? !mustResponseWait(charge, waiter.bytes, held)
        : fits(charge, waiter.bytes, 0, held);
  }
}
