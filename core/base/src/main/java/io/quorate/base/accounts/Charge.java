package io.quorate.base.accounts;

import static io.quorate.base.InvariantException.require;

/// The memory that one call holds in its account.
///
/// The call's transport and its handler end at different times, so each of them holds the charge.
/// When the last one releases it, all its bytes are free, and further changes have no effect. So a
/// service cannot leak bytes beyond the end of its call.
public final class Charge {
  /// The charge for work that the node does for itself. It counts no memory, and always has room.
  public static final Charge NONE = released();

  /// The value that stands for "no deadline" in a call's deadline.
  public static final long NEVER = Long.MAX_VALUE;

  private final AccountTree tree;
  private final Client client;
  private Account account;
  private int holders = 1;
  private long bytes;

  /// The part of the charged bytes that belongs to responses which the client has not read yet.
  private long unreadBytes;

  /// The part of the charged bytes that is reserved for a response.
  private long reservedBytes;

  private long deadline = NEVER;

  Charge(AccountTree tree, Client client, Account account) {
    this.tree = tree;
    this.client = client;
    this.account = account;
    account.onChargeOpened();
  }

  private static Charge released() {
    var charge = AccountTree.unlimited().openAlone("", () -> {}, 0);
    charge.release();
    return charge;
  }

  /// Adds a holder to this charge. Each holder must later call [#release].
  public Charge retain() {
    if (isOpen()) {
      holders++;
    }
    return this;
  }

  public void release() {
    if (holders == 1) {
      dropUnread();
      reserveResponse(0);
      add(-bytes);
      tree.forget(this);
      account.onChargeClosed();
    }
    if (isOpen()) {
      holders--;
    }
  }

  /// Whether the charge still has a holder, and so still counts memory.
  public boolean isOpen() {
    return holders > 0;
  }

  /// Moves the call to the account of its caller.
  public void chargeTo(String group, String user) {
    if (isOpen()) {
      moveTo(client.accountOf(group, user));
    }
  }

  void moveTo(Account other) {
    if (!other.equals(account)) {
      other.onChargeOpened();
      other.add(bytes, 0);
      account.add(-bytes, 0);
      account.onChargeClosed();
      account = other;
    }
  }

  /// Whether the call may take `more` additional bytes of memory. This check reserves nothing.
  public boolean hasRoom(long more) {
    return !isOpen() || tree.hasRoom(this, more);
  }

  /// Like [#hasRoom], but for a call that is just beginning. If memory is short and the call's
  /// account is within its share of the reserved memory, the client that holds the most memory may
  /// be evicted to make room.
  public boolean isAdmitted(long more) {
    return !isOpen() || tree.admits(this, more);
  }

  /// Runs an action in a later task, when the call has room. The action replaces any earlier one
  /// that still waits.
  public void awaitRoom(long more, Runnable then) {
    if (isOpen()) {
      tree.await(this, more, false, then);
    }
  }

  /// Returns whether the call has room for `more` bytes, like [#hasRoom]. If it has no room, the
  /// action is passed to [#awaitRoom].
  public boolean hasRoomOrAwaits(long more, Runnable then) {
    boolean hasRoom = hasRoom(more);
    if (!hasRoom) {
      awaitRoom(more, then);
    }
    return hasRoom;
  }

  /// Whether a response should wait until the client has read its earlier ones. While memory is
  /// short, a connection's responses may take only half of what its account has left, so that its
  /// further calls are still admitted.
  public boolean mustResponseWait(long more) {
    return isOpen() && more > Prices.SMALL_RESPONSE_BYTES && tree.mustResponseWait(this, more);
  }

  /// Runs an action in a later task, when [#mustResponseWait] no longer holds.
  public void awaitResponse(long more, Runnable then) {
    if (isOpen()) {
      tree.await(this, more, true, then);
    }
  }

  /// Returns the number of bytes sent so far on the call's connection. The number grows as long as
  /// the client reads.
  public long sentBytesOfConnection() {
    return client.sentBytes();
  }

  /// Sets the memory that is reserved for a response which is not complete yet.
  public void reserveResponse(long size) {
    if (isOpen()) {
      long more = size - reservedBytes;
      reservedBytes = size;
      client.addResponses(more);
      add(more);
    }
  }

  /// Adds memory to the charge, whether there is room or not. A negative number releases memory.
  public void add(long more) {
    if (isOpen() && more != 0) {
      bytes += more;
      require(
          bytes >= unreadBytes, "a call holds %s bytes, and %s unread ones", bytes, unreadBytes);
      account.add(more, 0);
      tree.onChange(more);
    }
  }

  /// Like [#add], for responses that the client has not read yet. A negative number says that they
  /// have left the node.
  public void addUnread(long more) {
    if (isOpen() && more != 0) {
      unreadBytes += more;
      require(unreadBytes >= 0, "a call holds %s unread bytes", unreadBytes);
      client.addResponses(more);
      tree.onUnread(this, more, unreadBytes);
      add(more);
    }
  }

  /// Releases the memory of all unread responses. They are discarded because the client has gone.
  public void dropUnread() {
    addUnread(-unreadBytes);
  }

  /// Sets whether the call is queued and waits to be run. The call's connection counts its waiting
  /// calls.
  public void setWaiting(boolean isWaiting) {
    if (isOpen()) {
      client.addWaiting(isWaiting ? 1 : -1);
    }
  }

  /// Returns the charge of the call's connection, or [#NONE] if the call has no connection or the
  /// connection has closed.
  public Charge ofConnection() {
    return client.own();
  }

  /// Sets the deadline of the call.
  ///
  /// @param nanos the time from now after which the client abandons the call
  public void setTimeout(long nanos) {
    if (isOpen() && nanos < NEVER / 2) {
      deadline = tree.ports().now() + nanos;
    }
  }

  /// Returns the time until the client abandons the call, or [#NEVER] if the call has no deadline.
  public long nanosLeft() {
    return deadline == NEVER ? NEVER : Math.max(0, deadline - tree.ports().now());
  }

  /// How long the call may wait in a queue: half of the time that it has left.
  public long patience() {
    return deadline == NEVER ? NEVER : nanosLeft() / 2;
  }

  /// Returns the time at which a wait that begins now will have used up the call's [#patience].
  long halfway() {
    return deadline == NEVER ? NEVER : tree.ports().now() + patience();
  }

  boolean isPast(long time) {
    return time != NEVER && tree.ports().now() > time;
  }

  Account account() {
    return account;
  }

  Client client() {
    return client;
  }
}
