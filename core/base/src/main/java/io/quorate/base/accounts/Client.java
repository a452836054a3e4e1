package io.quorate.base.accounts;

import org.jspecify.annotations.Nullable;

/// A connection of a client. A call without a connection of its own, such as a forwarded one, is a
/// client by itself. A connection has an account for each group and user of its calls.
public final class Client {
  /// Pauses and resumes the reading of a connection.
  public interface Reading {
    void setPaused(boolean isPaused);
  }

  /// When this many calls of a connection wait, the node stops reading the connection until they
  /// all have run. Further calls then wait in the socket, where they cost the node nothing.
  private static final int MOST_WAITING = 32;

  private final AccountTree tree;
  private final String address;
  private final Runnable close;

  /// The charge for the memory of the connection itself. It is null if this client is a single call
  /// without a connection, and after the connection has closed.
  private @Nullable Charge own;

  private final boolean isConnection;

  // The group and user of the last call. A new call is charged to them until its own caller is
  // known.
  private String group = AccountTree.STRANGERS;
  private String user = "";
  private @Nullable Account last;

  private long usedAt;
  private boolean isEvicted;

  /// The number of this client's calls that are queued and wait to be run.
  private int waitingCalls;

  private Reading reading = _ -> {};

  private boolean isPaused;

  /// The time at which the node paused reading the connection, if it is paused now.
  private long pausedAt;

  /// The total duration of all earlier pauses in reading the connection.
  private long pausedNanos;

  /// The value of [#listeningNanos] at the last call of [#onBehind].
  private long behindAt = Long.MIN_VALUE;

  private long sentBytes;

  /// The memory of the responses that the client has not read, and of those that are reserved.
  private long responseBytes;

  Client(AccountTree tree, String address, Runnable close, boolean isConnection) {
    this.tree = tree;
    this.address = address;
    this.close = close;
    this.isConnection = isConnection;

    if (isConnection) {
      own = open(Prices.CONNECTION_BYTES);
      own.account().add(0, 1);
    }
  }

  public String address() {
    return address;
  }

  /// Opens the charge of a new call, initially in the account of this client's previous call.
  public Charge open(long bytes) {
    usedAt = tree.nextUse();
    var charge = new Charge(tree, this, accountOf(group, user));
    charge.add(bytes);
    return charge;
  }

  /// Counts further memory of the connection itself, or releases it if the number is negative.
  public void add(long bytes) {
    if (own != null) {
      own.add(bytes);
    }
  }

  /// Releases the charge of a connection that has closed. The connection's calls end separately.
  public void onClosed() {
    if (own != null) {
      own.account().add(0, -1);
      own.release();
      own = null;
    }
  }

  public void pauseBy(Reading how) {
    reading = how;
  }

  /// Counts a call that begins or stops waiting to be run, and pauses or resumes reading the
  /// connection if necessary.
  void addWaiting(int calls) {
    waitingCalls += calls;

    if (isPaused ? waitingCalls == 0 : waitingCalls >= MOST_WAITING) {
      long now = tree.ports().now();
      pausedNanos += isPaused ? now - pausedAt : 0;
      pausedAt = now;
      isPaused = !isPaused;
      reading.setPaused(isPaused);
    }
  }

  /// A clock that stands still while the node has paused reading the connection. During such a
  /// pause the node misses the client's HTTP/2 window updates, so it cannot send, and cannot learn
  /// whether the client reads its responses.
  long listeningNanos() {
    return (isPaused ? pausedAt : tree.ports().now()) - pausedNanos;
  }

  /// Notes that the connection's input has piled up, so that the node may not have seen all of it.
  public void onBehind() {
    behindAt = listeningNanos();
  }

  boolean wasBehindWithin(long nanos) {
    return behindAt > listeningNanos() - nanos;
  }

  /// Counts bytes that the transport has sent, which shows that the client reads.
  public void onSent(long bytes) {
    sentBytes += bytes;
    tree.queue().onResponseRead();
  }

  long sentBytes() {
    return sentBytes;
  }

  void addResponses(long bytes) {
    responseBytes += bytes;
  }

  long responseBytes() {
    return responseBytes;
  }

  /// Returns the charge of the connection itself. It is [Charge#NONE] if this client is a single
  /// call, and after the connection has closed.
  Charge own() {
    return own == null ? Charge.NONE : own;
  }

  Account accountOf(String itsGroup, String itsUser) {
    if (last != null && last.isInUse() && group.equals(itsGroup) && user.equals(itsUser)) {
      return last;
    }
    group = itsGroup;
    user = itsUser;
    var account = tree.root().child(group).child(user).child(address).child(this);
    last = account;

    if (own != null) {
      own.account().add(0, -1);
      own.moveTo(account);
      account.add(0, 1);
    }
    return account;
  }

  boolean isConnection() {
    return isConnection;
  }

  /// Returns a number that orders the clients by their most recent call. It comes from a counter
  /// that rises with each call of any client.
  long usedAt() {
    return usedAt;
  }

  boolean isEvicted() {
    return isEvicted;
  }

  /// Closes the connection in a later task, because the caller may be using it.
  void evict() {
    isEvicted = true;
    tree.ports().after(0, close);
  }
}
