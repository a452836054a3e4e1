package io.quorate.client;

import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.shell.CallbackThreads;
import java.util.concurrent.CompletableFuture;

/// Stands for election until it is closed. Closing it also ends a leadership.
public final class Candidacy implements AutoCloseable {
  private static final long PAUSE_MILLIS = 500;

  private final Acquirer acquirer;
  private final Shell shell;
  private final String value;
  private final ElectionListener listener;
  private final Thread thread;
  private final Shell.Dependent dependent = new ClientEvents();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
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
      // The candidacy has ended during a pause.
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
        // The condition of the loop decides whether the candidacy continues.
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

  /// One leadership.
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

    void lead(HeldLock leadership) {
      boolean isElected = stands() && leadership.isHeld();
      boolean isLost;
      try {
        if (isElected) {
          listener.onElected(leadership);
          awaitEnd();
        }
      } catch (InterruptedException e) {
        // The leadership was lost, or the candidacy was closed.
      } catch (QuorateException e) {
        if (leadership.isHeld()) {
          throw e;
        }
      } finally {
        isLost = leadership.isLost();
        synchronized (Candidacy.this) {
          isOver = true;
          Thread.interrupted(); // it was for this leadership
        }
        // The listener stops its other threads before a successor can begin.
        try (leadership) {
          if (isElected && isLost) {
            listener.onLost();
          }
        }
      }
    }

    /// Waits for the end of the leadership. The listener has returned, so its work runs on other
    /// threads, which do not notice an interrupt. The leadership therefore lasts through the JVM's
    /// shutdown.
    private void awaitEnd() {
      synchronized (Candidacy.this) {
        while (!isOver && !isClosed) {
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
    /// Closing the client needs no action here: the loss of its lock interrupts a leader, and the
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
      return Shell.done();
    }

    @Override
    public boolean isCurrent() {
      return Thread.currentThread().equals(thread);
    }
  }

  /// Waits until [ElectionListener#onElected] has returned and another client can be elected.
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
