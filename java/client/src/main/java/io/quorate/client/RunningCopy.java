package io.quorate.client;

import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.View;
import io.quorate.client.core.machine.Copy;
import io.quorate.client.core.machine.Pending;
import io.quorate.client.core.machine.Reply;
import io.quorate.client.shell.MachineThread;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Connects the threads of a program to a [Copy], which runs on the client's loop.
final class RunningCopy<M extends Machine<C, A>, C, A extends @Nullable Object>
    implements Shell.Dependent {
  /// A command or a read for the copy of the machine. It is begun on the client's event loop.
  interface Request<
      M extends Machine<C, A>, C, A extends @Nullable Object, T extends @Nullable Object> {
    Pending begin(Copy<M, C, A> core, Reply<T> reply);
  }

  private final Shell shell;
  private final String group;
  private final MachineThread thread;
  private final Copy<M, C, A> core;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /// Starts a copy of a machine, and waits until it has caught up with the log.
  RunningCopy(Calls calls, String protocol, MachineType<M, C, A> type) {
    shell = calls.shell();
    group = calls.view().group();
    thread = new MachineThread(group, shell::post);
    var settings =
        Copy.Settings.of(protocol, ProcessName.THIS, why -> warn("continues after a failure", why));
    core =
        calls.run(task -> {
          var copy = Copy.begin(task, type, thread, settings);
          return copy.ready()
              .map(done -> {
                copy.ended().handle(this::onClosed, this::onStopped);
                shell.add(this);
                return copy;
              })
              .recover(why -> Promise.failed(notStarted(why)));
        });
  }

  /// Rewords a timeout error to say that the copy has not started. A start makes many calls, so a
  /// bare timeout would not name the failed step.
  private CallError notStarted(CallError why) {
    return why.is(Status.Code.DEADLINE_EXCEEDED)
        ? CallError.refused(
            why.status(),
            "the copy in group %s has not started: %s. Replicate again, or give the client a longer timeout"
                .formatted(group, why.explained().getDescription()))
        : why;
  }

  private void warn(String what, CallError why) {
    Warnings.log("the machine in group %s %s".formatted(group, what), QuorateException.of(why));
  }

  private void onClosed(Done done) {
    shell.remove(this);
    shell.threads().execute(() -> ended.complete(null));
  }

  private void onStopped(CallError why) {
    shell.remove(this);
    shell
        .threads()
        .execute(() -> {
          warn("has stopped", why);
          ended.completeExceptionally(QuorateException.of(why));
        });
  }

  Copy<M, C, A> core() {
    return core;
  }

  CompletableFuture<Void> ended() {
    return ended.copy();
  }

  /// Runs a command or a read of the machine, and waits for its answer. An interrupt ends the wait,
  /// and the interrupt flag stays set.
  <T extends @Nullable Object> T await(Request<M, C, A, T> request) {
    if (thread.isCurrent()) {
      throw new IllegalStateException(
          "a machine must not wait for its own copy: call it from another thread");
    } else if (Thread.currentThread().isInterrupted()) {
      throw QuorateException.of(CallError.INTERRUPTED);
    }
    var answer = new Answer<T>(Runnable::run);
    answer.begin(request);
    try {
      return answer.future.get();
    } catch (InterruptedException e) {
      shell.post(() -> requireNonNull(answer.call).fail(CallError.INTERRUPTED));
      Thread.currentThread().interrupt();
      return answer.join();
    } catch (ExecutionException e) {
      return answer.join();
    }
  }

  <T extends @Nullable Object> CompletableFuture<T> start(Request<M, C, A, T> request) {
    var answer = new Answer<T>(shell.threads());
    answer.begin(request);
    return answer.future;
  }

  private final class Answer<T extends @Nullable Object> implements Reply<T> {
    final CompletableFuture<T> future = new CompletableFuture<>();
    private final AtomicBoolean isDone = new AtomicBoolean();

    /// The executor that completes the answer's future, and therefore runs the functions that
    /// depend on that future.
    private final Executor completer;

    /// The command or read that is under way. Only the client's event loop uses this field.
    @Nullable Pending call;

    /// The exception that the function of a read has thrown, if any.
    private volatile @Nullable Throwable thrown;

    Answer(Executor completer) {
      this.completer = completer;
    }

    void begin(Request<M, C, A, T> request) {
      if (!shell.offer(() -> call = request.begin(core, this))) {
        fail(CallError.CLOSED);
      }
    }

    T join() {
      try {
        return future.join();
      } catch (CompletionException | CancellationException e) {
        var ofRead = thrown;
        if (ofRead instanceof Error error) {
          throw error;
        } else if (ofRead != null) {
          throw ofRead instanceof RuntimeException unchecked ? unchecked : e;
        }
        throw Shell.failure(e);
      }
    }

    @Override
    public void complete(T result) {
      if (!isDone.getAndSet(true)) {
        completer.execute(() -> future.complete(result));
      }
    }

    @Override
    public void fail(CallError why) {
      if (!isDone.getAndSet(true)) {
        completer.execute(() -> future.completeExceptionally(QuorateException.of(why)));
      }
    }

    @Override
    public void onThrown(Throwable failure) {
      if (!isDone.getAndSet(true)) {
        thrown = failure;
        completer.execute(() -> future.completeExceptionally(failure));
      }
    }

    @Override
    public boolean isDone() {
      return isDone.get();
    }
  }

  /// Closes the copy and waits for its end. On the copy's own thread it does not wait, because the
  /// calls that have begun need that thread.
  void close() {
    var closing = shell.start(View.DEFAULT, task -> core.close());
    if (!thread.isCurrent()) {
      closing.awaitEndOrInterrupt();
      thread.awaitEnd();
    }
  }

  @Override
  public CompletableFuture<Done> onClose() {
    return shell
        .start(View.DEFAULT, task -> core.close())
        .future(done -> done)
        .exceptionally(failure -> Done.DONE);
  }

  @Override
  public boolean isCurrent() {
    return thread.isCurrent();
  }
}
