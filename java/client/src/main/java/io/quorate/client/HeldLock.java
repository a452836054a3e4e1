package io.quorate.client;

import io.quorate.client.core.Done;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.core.recipes.Hold;
import io.quorate.client.shell.ListenerQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A lock, a permit or a leadership that this program holds. It is not bound to a thread, and
/// closing this object releases it.
///
/// A lock alone cannot protect data outside the store: a program that pauses for longer than the
/// lease does not notice that another one has the lock. Use [#guarded()] for data in the store, and
/// send [#token()] along with requests to other systems, which then refuse smaller tokens.
public final class HeldLock implements AutoCloseable {
  private final Acquirer origin;
  private final Shell shell;
  private final Hold hold;
  private final LockListener listener;
  private final Events events = new Events();

  /// The loss of the lock is reported through a queue of its own, because a slow listener of
  /// another event must not delay that report.
  private final ListenerQueue lossCalls;

  private final ListenerQueue otherCalls;
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private volatile boolean isReleased;

  /// Wraps a lock that was just acquired, and starts to listen for its loss. Runs on the client's
  /// event loop.
  HeldLock(Acquirer origin, Hold hold, LockListener listener) {
    this.origin = origin;
    this.shell = origin.calls().shell();
    this.hold = hold;
    this.listener = listener;
    this.lossCalls = new ListenerQueue(shell.threads());
    this.otherCalls = new ListenerQueue(shell.threads());
    shell.add(events);
    hold.listen(
        new TrustedLease.User() {
          @Override
          public void onDoubt() {
            otherCalls.call(() -> listener.onDoubt());
          }

          @Override
          public void onLost() {
            shell.onLockLost();
            ended.complete(Done.DONE);
            otherCalls.close();
            lossCalls.call(() -> listener.onLost());
            lossCalls.afterCalls(() -> shell.remove(events));
          }
        });
  }

  private final class Events implements Shell.Dependent {
    @Override
    public CompletableFuture<Done> onClose() {
      return returned(lossCalls);
    }

    @Override
    public CompletableFuture<Done> onExit() {
      var exitCalls = new ListenerQueue(shell.threads());
      if (isHeld()) {
        exitCalls.call(() -> listener.onExit());
      }
      return returned(exitCalls);
    }

    /// Returns a future that completes when the lock is released. For a leadership, the future is
    /// complete at once: a leadership lasts until its candidacy is closed, so a client that is
    /// about to close would wait in vain for its release.
    @Override
    public CompletableFuture<Done> released() {
      return origin.isElection() ? Shell.done() : ended;
    }

    @Override
    public boolean isCurrent() {
      return lossCalls.isCurrent();
    }
  }

  private static CompletableFuture<Done> returned(ListenerQueue calls) {
    var returned = new CompletableFuture<Done>();
    calls.afterCalls(() -> returned.complete(Done.DONE));
    return returned;
  }

  /// The fencing token. It is larger than the token of each earlier holder.
  public long token() {
    return hold.token();
  }

  /// Whether the lock is certainly held: its lease was renewed in time, and its key exists.
  public boolean isHeld() {
    return !isReleased && hold.isHeld();
  }

  /// For how long the lock stays held without a further renewal, unless somebody breaks it. Zero if
  /// it is not held.
  public Duration timeLeft() {
    long left = hold.lease().trustedNanos();
    return isHeld() ? Duration.ofNanos(Math.max(0, left)) : Duration.ZERO;
  }

  boolean isLost() {
    return !isReleased && !hold.isHeld();
  }

  /// Operations that the store runs only while this lock is held. A read lock guards only reads.
  public Guarded guarded() {
    return new Guarded(origin, hold);
  }

  /// Releases the lock, even if the connection has failed: then the client repeats the request
  /// until a node answers.
  @Override
  public void close() {
    release();
  }

  /// Releases the lock, and returns whether it was still held up to that moment.
  boolean release() {
    isReleased = true;
    otherCalls.close();
    var release = origin.calls().start(task -> hold.releaseChecking());
    try {
      return release.awaitUninterruptibly();
    } catch (QuorateException e) {
      return false; // the release fails because the client is closed
    } finally {
      ended.complete(Done.DONE);
      shell.remove(events);
    }
  }
}
