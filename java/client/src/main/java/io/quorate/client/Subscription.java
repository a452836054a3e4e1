package io.quorate.client;

import io.grpc.Status;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import io.quorate.client.shell.CallbackThreads;
import io.quorate.client.shell.ListenerQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Background work of the client, such as a watch, that calls a listener until the subscription is
/// closed.
public final class Subscription implements AutoCloseable {
  private final Shell shell;
  private final ListenerQueue listener;
  private final Consumer<QuorateException> onAbort;
  private final Shell.Dependent dependent = this::onClientClose;

  /// The task that does the subscription's work. Only the client's event loop uses this field.
  private @Nullable Task task;

  /// Creates a subscription that ends when the client closes.
  ///
  /// @param onAbort is called if the client was already closed, or if the client stops by itself
  Subscription(Shell shell, Consumer<QuorateException> onAbort) {
    this.onAbort = onAbort;
    this.shell = shell;
    this.listener = new ListenerQueue(shell.threads());
    shell.add(dependent);
  }

  /// Starts the subscription's work on the client's event loop.
  ///
  /// @param work continues until its task is cancelled
  Subscription begin(View view, Consumer<Task> work) {
    shell.start(
        view,
        begun -> {
          task = begun;
          work.accept(begun);
          return Promise.done();
        });
    if (shell.isClosing()) {
      abort(CallError.CLOSED);
    }
    return this;
  }

  private CompletableFuture<Done> onClientClose() {
    var crash = shell.crash();
    if (crash == null) {
      close();
    } else {
      abort(crash);
    }
    return Shell.done();
  }

  private void abort(CallError why) {
    tellLast(() -> onAbort.accept(QuorateException.of(why)));
  }

  void tell(Runnable call) {
    listener.call(call);
  }

  /// Queues a call of the listener.
  ///
  /// @return a promise that completes on the event loop when the listener has returned
  Promise<Done> tellAndWait(Runnable call) {
    var returned = new Promise<Done>();
    listener.call(call);
    listener.afterCalls(() -> shell.post(() -> returned.complete(Done.DONE)));
    return returned;
  }

  /// Ends a watch or a feed, and tells its listener why.
  ///
  /// @param oldest if a compaction is the cause, the oldest revision that is left; otherwise 0
  void tellEnd(CallError why, long oldest) {
    tellLast(() ->
        onAbort.accept(
            oldest > 0 ? new QuorateException.Compacted(oldest) : QuorateException.of(why)));
  }

  /// Wraps a call of the listener so that an exception ends a watch or a feed. A listener that has
  /// thrown may have missed a change, so it must get no further ones.
  Runnable endingOnFailure(Runnable call) {
    return () -> {
      try {
        call.run();
      } catch (RuntimeException | Error e) {
        close();
        CallbackThreads.report(e);
        onAbort.accept(
            new QuorateException.Refused(
                Status.CANCELLED
                    .withDescription("the listener of the watch threw " + e)
                    .withCause(e)));
      }
    };
  }

  void tellLast(Runnable call) {
    listener.call(call);
    listener.afterCalls(this::close);
  }

  /// Ends the subscription. A call of the listener may still be running, but no further one begins.
  @Override
  public void close() {
    listener.close();
    shell.remove(dependent);
    shell.post(() -> {
      if (task != null) {
        task.cancel();
      }
    });
  }
}
