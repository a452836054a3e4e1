package io.quorate.base.accounts;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// The accounts of a node's callers, and the single limit for all memory that the node holds on
/// behalf of clients.
///
/// An eighth of the limit is for the calls that wait in the [RoomQueue], and the rest is the
/// *working memory*. Any account may use its first three quarters. The last quarter is reserved for
/// *small* accounts. It is divided equally on each level of the tree, and an account is small while
/// it holds no more than its share.
///
/// Shares shrink when further accounts appear, but the earlier accounts keep what they hold, so
/// together they could take all the memory. So the accounts that are small on one level must leave
/// a sixteenth of the working memory free for those that are small on a higher level. Many
/// connections then cannot crowd out another address, nor many addresses another user, nor many
/// users another group.
public final class AccountTree {
  /// The group name under which a call is accounted if its caller is not known or its group does
  /// not exist. No real group can have this name.
  public static final String STRANGERS = "(strangers)";

  /// The minimum interval between two checks of the calls and streams that wait for memory. It is
  /// multiplied if the calls of many connections wait, because each check sorts them.
  private static final long WAKE_NANOS = 5_000_000;

  private static final int LANES_PER_WAKE = 256;

  /// A call that needs this much memory at once counts as large. If it gets it, the memory is not
  /// stalled.
  private static final long LARGE_BYTES = 64 << 10;

  /// The clock, the timers and the log of the node.
  public interface Ports {
    /// Returns the monotonic time in nanoseconds.
    long now();

    void after(long delayNanos, Runnable action);

    void log(String line);
  }

  /// A stream that sends no further responses until its account has room for `bytes`.
  private record PausedStream(long bytes, Runnable then) {}

  private final long limit;
  private final long workingLimit;
  private final long maxConnections;
  private final Ports ports;
  private final Account root = new Account("", null);
  private final Evictions evictions = new Evictions(this);
  private final RoomQueue queue;
  private final Map<Charge, PausedStream> paused = new LinkedHashMap<>();
  private long unreadBytes;
  private long replicatedBytes;
  private long uses;
  private boolean isWakePlanned;

  /// Creates a tree with a limit on the memory of all clients.
  ///
  /// @param descriptors the number of file descriptors that the connections of clients may use
  public AccountTree(long limit, long descriptors, Ports ports) {
    this.limit = limit;
    this.workingLimit = limit - limit / 8;
    this.queue = new RoomQueue(this, evictions, limit / 8);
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

  /// The number of calls that wait for memory.
  public int waitingCalls() {
    return queue.size();
  }

  long workingLimit() {
    return workingLimit;
  }

  /// The working memory that only an eviction frees for certain. Unread responses are not part of
  /// it, because their clients either read them or are evicted after a timeout.
  long keptBytes() {
    return workingBytes() - unreadBytes;
  }

  private long workingBytes() {
    return root.workingBytes() + replicatedBytes;
  }

  RoomQueue queue() {
    return queue;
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
    boolean fits = fits(charge, more, workingBytes(), 0, 0);
    if (!fits) {
      evictions.onShortage();
    }
    return fits;
  }

  /// Whether a call that could wait may take memory now.
  boolean admits(Charge charge, Need need, long more) {
    boolean fits = fits(charge, need, more);
    if (fits && more >= LARGE_BYTES && queue.size() > 0) {
      queue.onProgress();
    }
    return fits;
  }

  boolean fits(Charge charge, Need need, long more) {
    return fits(charge, need, more, workingBytes());
  }

  boolean fitsWithoutUnread(Charge charge, Need need, long more) {
    return fits(charge, need, more, keptBytes());
  }

  /// What is not in memory yet leaves a thirty-second free for what cannot wait: events, and the
  /// responses of writes. Only a large amount also leaves room for the first call in the queue,
  /// because a large call may wait long, and small ones hardly delay it.
  private boolean fits(Charge charge, Need need, long more, long held) {
    if (need == Need.PRESENT) {
      return fits(charge, more, held, 0, 0);
    }
    long spared = workingLimit / 32 + (more >= LARGE_BYTES ? queue.promisedBytes() : 0);
    return fits(charge, more, held, spared, marginOf(charge, need));
  }

  /// While memory is short, a connection's responses may take only half of its share, so that its
  /// further calls still have room.
  private static long marginOf(Charge charge, Need need) {
    return need == Need.RESPONSE ? charge.client().responseBytes() : 0;
  }

  /// Whether the working memory may grow by `more` bytes for a charge.
  ///
  /// @param held the working memory of all accounts
  /// @param spared the bytes that must remain of the memory that any account may use
  /// @param margin the bytes that must remain of the account's share of the reserved memory
  private boolean fits(Charge charge, long more, long held, long spared, long margin) {
    // A node that holds little memory admits any amount, so that even the largest response fits.
    if (held + more + spared <= workingLimit / 4 * 3 || held <= workingLimit / 16) {
      return true;
    }
    int level = highestSmallLevel(charge, more + margin);
    return level > 0 && held + more <= workingLimit - (level - 1) * (workingLimit / 16);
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
      if (each.workingBytes() + more <= each.partOf(workingLimit / 4)) {
        level = each.level();
      }
    }
    return level;
  }

  /// Whether a call's account is small, and lacks room only because others hold more than is
  /// theirs.
  boolean mayEvictFor(Charge charge, Need need, long more) {
    return keptBytes() > workingLimit / 4 * 3
        && highestSmallLevel(charge, more + marginOf(charge, need)) > 0;
  }

  void onChange(long more) {
    if (more > 0 && bytes() - unreadBytes > limit) {
      evictions.evictLargest();
    } else if (more < 0 && hasWaiters()) {
      planWake();
    }
  }

  /// Records that the unread responses of a charge have changed by `more` bytes.
  ///
  /// @param left the unread bytes of the charge after the change
  void onUnread(Charge charge, long more, long left) {
    unreadBytes += more;
    if (more < 0) {
      queue.onResponseRead();
    }
    evictions.onUnread(charge, more, left);
  }

  void enqueue(Charge charge, Need need, long more, long heldBytes, Consumer<Boolean> then) {
    queue.add(charge, need, more, heldBytes, then);
    evictions.onShortage();
    planWake();
  }

  void pause(Charge stream, long more, Runnable then) {
    paused.put(stream, new PausedStream(more, then));
    evictions.onShortage();
  }

  void forget(Charge charge) {
    if (!paused.isEmpty()) {
      paused.remove(charge);
    }
  }

  boolean hasWaiters() {
    return !paused.isEmpty() || queue.size() > 0;
  }

  void planWake() {
    if (!isWakePlanned) {
      isWakePlanned = true;
      ports.after(WAKE_NANOS * (1 + queue.laneCount() / LANES_PER_WAKE), this::wake);
    }
  }

  /// Streams go first, because a watcher that falls behind has to read the history.
  private void wake() {
    isWakePlanned = false;
    long promised = 0;
    for (var charge : new ArrayList<>(paused.keySet())) {
      var stream = paused.get(charge);
      if (stream != null && fits(charge, stream.bytes, workingBytes() + promised, 0, 0)) {
        promised += stream.bytes;
        paused.remove(charge);
        stream.then.run();
      }
    }
    queue.serve();
  }
}
