package io.quorate.base.accounts;

import static io.quorate.base.InvariantException.require;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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

  /// A call that has more time than twice this needs no more than this to finish after a wait.
  private static final long FINISH_NANOS = 5_000_000_000L;

  private final AccountTree tree;
  private final Client client;
  private Account account;
  private int holders = 1;
  private long bytes;

  /// The part of the charged bytes that belongs to responses which the client has not read yet.
  private long unreadBytes;

  /// The part of the charged bytes that is reserved for a response.
  private long reservedBytes;

  /// The call's place in the [RoomQueue], and the part of the charged bytes that counts there.
  private RoomQueue.@Nullable Waiter waiter;

  private long waitingBytes;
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
      stopWaiting();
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
      other.addWaiting(waitingBytes);
      account.add(-bytes, 0);
      account.addWaiting(-waitingBytes);
      account.onChargeClosed();
      account = other;
    }
  }

  /// Whether a call that cannot wait may take `more` additional bytes of memory. This check
  /// reserves nothing.
  public boolean hasRoom(long more) {
    return !isOpen() || isReserved(more) || tree.hasRoom(this, more);
  }

  /// A response may be a little larger than its reservation, because a hint may have been added.
  private boolean isReserved(long more) {
    return reservedBytes > 0 && more <= reservedBytes + Prices.SMALL_RESPONSE_BYTES;
  }

  /// Adds memory to the charge if there is room for it. For a response, the memory is reserved
  /// until [#addUnread] uses it.
  ///
  /// @return false if the call has to wait, with [#awaitRoom]
  public boolean takeRoom(Need need, long more) {
    if (need == Need.RESPONSE) {
      if (isReserved(more)) {
        return true;
      }
      reserveResponse(0);
    }
    boolean fits = !isOpen() || (waiter == null && tree.admits(this, need, more));
    if (fits) {
      grant(need, more);
    }
    return fits;
  }

  void grant(Need need, long more) {
    if (need == Need.RESPONSE) {
      reserveResponse(more);
    } else {
      add(more);
    }
  }

  /// Queues the call until it can take memory, as by [#takeRoom]. If it waits already, it keeps its
  /// place and its callback, and only the amounts change.
  ///
  /// @param heldBytes the part of the charge that the call holds only because it waits
  /// @param then gets true in a later task. It gets false, perhaps at once, if the queue turns the
  ///   call away
  public void awaitRoom(Need need, long more, long heldBytes, Consumer<Boolean> then) {
    if (isOpen()) {
      tree.enqueue(this, need, more, Math.min(heldBytes, bytes), then);
    }
  }

  /// Takes the call out of the queue for memory, without a callback.
  public void stopWaiting() {
    if (waiter != null) {
      tree.queue().remove(waiter);
    }
  }

  RoomQueue.@Nullable Waiter waiter() {
    return waiter;
  }

  long waitingBytes() {
    return waitingBytes;
  }

  void setWaiter(RoomQueue.@Nullable Waiter place, long heldBytes) {
    waiter = place;
    account.addWaiting(heldBytes - waitingBytes);
    waitingBytes = heldBytes;
  }

  /// Returns whether a stream has room for further responses, like [#hasRoom]. If not, the action
  /// runs in a later task when it has. It replaces any earlier action that still waits.
  public boolean hasRoomOrAwaits(long more, Runnable then) {
    boolean hasRoom = hasRoom(more);
    if (!hasRoom) {
      tree.pause(this, more, then);
    }
    return hasRoom;
  }

  /// Reports that more of a request has arrived for which the call has taken room. The calls that
  /// wait for room then know that this room will become free.
  public void onProgress() {
    tree.queue().onProgress();
  }

  private void reserveResponse(long size) {
    if (isOpen() && size != reservedBytes) {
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
      reserveResponse(0);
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

  /// How long the call may wait in a queue, and still finish in time. It keeps half of the time
  /// that it has left, but no more than five seconds.
  public long patience() {
    long left = nanosLeft();
    return left == NEVER ? NEVER : left - Math.min(left / 2, FINISH_NANOS);
  }

  /// Returns the time at which a wait that begins now will have used up the call's [#patience].
  long endOfPatience() {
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
