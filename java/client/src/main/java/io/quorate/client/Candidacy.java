package io.quorate.client;

import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.shell.CallbackThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A client's candidacy in an [Election]. The client stands for election until this object is
/// closed. Closing it also ends a leadership that the client holds.
public final class Candidacy implements AutoCloseable {
  private static final long PAUSE_MILLIS = 500;

  /// The longest time that the JVM's shutdown waits for an interrupted candidate to withdraw.
  private static final long EXIT_SECONDS = 3;

  private final Acquirer acquirer;
  private final Shell shell;
  private final String value;
  private final ElectionListener listener;
  private final Thread thread;
  private final Shell.Dependent dependent = new ClientEvents();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  /// Completes when the candidacy has ended, or keeps its leadership through the JVM's shutdown.
  private final CompletableFuture<Done> readyForExit = ended.copy();

  private boolean isClosed;
  private boolean isExiting;

  Candidacy(Acquirer acquirer, String value, ElectionListener listener) {
    this.acquirer = acquirer;
    this.shell = acquirer.calls().shell();
    this.value = value;
    this.listener = listener;
    this.thread = CallbackThreads.thread(this::run, "quorate-client-election-" + acquirer.name());
    shell.add(dependent);
    thread.start();
  }

  private synchronized boolean stands() {
    return !isClosed && !isExiting && !shell.isClosing();
  }

  private void run() {
    try {
      stand();
    } catch (InterruptedException e) {
      // The candidacy was ended during the pause between two attempts, so its thread simply ends.
    } finally {
      shell.remove(dependent);
      ended.complete(Done.DONE);
    }
  }

  private void stand() throws InterruptedException {
    boolean isFailing = false;
    while (stands()) {
      try {
        var term = new Term();
        var leadership = acquirer.acquire(value, term, Loop.FOREVER).orElseThrow();
        isFailing = false;
        term.lead(leadership);
      } catch (InterruptedException e) {
        // An interrupt needs no handling here, because the loop's condition decides whether the
        // candidacy continues.
      } catch (QuorateException e) {
        if (stands()) {
          if (!isFailing) {
            listener.onFailure(e);
          }
          isFailing = true;
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    }
  }

  /// One period of leadership, from the client's election until it loses or releases the
  /// leadership.
  private final class Term implements LockListener {
    private boolean isOver;

    @Override
    public void onLost() {
      synchronized (Candidacy.this) {
        if (!isOver) {
          isOver = true;
          thread.interrupt();
        }
      }
    }

    @Override
    public void onExit() {
      listener.onExit();
    }

    void lead(HeldLock leadership) {
      boolean isElected = stands() && leadership.isHeld();
      boolean isLost;
      try {
        if (isElected) {
          listener.onElected(leadership);
          awaitEnd();
        }
      } catch (InterruptedException e) {
        // The interrupt means that the leadership was lost, or that the candidacy was closed.
      } catch (QuorateException e) {
        if (leadership.isHeld()) {
          throw e;
        }
      } finally {
        isLost = leadership.isLost();
        synchronized (Candidacy.this) {
          isOver = true;
          // clears any interrupt, which was meant for the leadership that ends here
          Thread.interrupted();
        }
        // The listener is notified of the loss before the leadership is released, so that it can
        // stop its other threads before a successor can begin.
        try (leadership) {
          if (isElected && isLost) {
            listener.onLost();
          }
        }
      }
    }

    /// Waits for the end of the leadership after [ElectionListener#onElected] has returned. The
    /// leader's work then runs on other threads, which would not notice an interrupt. For that
    /// reason, the leadership is kept throughout the JVM's shutdown.
    private void awaitEnd() {
      synchronized (Candidacy.this) {
        while (!isOver && !isClosed) {
          if (isExiting) {
            readyForExit.complete(Done.DONE);
          }
          try {
            Candidacy.this.wait();
          } catch (InterruptedException e) {
            isOver |= !isExiting;
          }
        }
      }
    }
  }

  private final class ClientEvents implements Shell.Dependent {
    /// Called when the client closes, and returns a future for the end of the candidacy. The
    /// candidacy need not be ended here: a leader is interrupted by the loss of its lock, and the
    /// wait of a candidate fails.
    @Override
    public CompletableFuture<Done> onClose() {
      return ended;
    }

    @Override
    public CompletableFuture<Done> onExit() {
      synchronized (Candidacy.this) {
        isExiting = true;
        thread.interrupt();
      }
      return readyForExit.completeOnTimeout(Done.DONE, EXIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public boolean isCurrent() {
      return Thread.currentThread().equals(thread);
    }
  }

  /// Ends the candidacy, and waits until [ElectionListener#onElected] has returned and another
  /// client can be elected.
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      thread.interrupt();
    }
    try {
      if (!dependent.isCurrent()) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
