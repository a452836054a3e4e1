package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.KVGrpc;
import io.quorate.api.MemberListRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reports whether the cluster serves a client, until its task is cancelled. The test is a
/// linearizable read, because a connection to a node without a quorum is of little use.
public final class ConnectionMonitor {
  private static final long INTERVAL = Loop.SECOND;
  private static final long PATIENCE = 3 * Loop.SECOND;

  private final Task task;
  private final Consumer<Optional<CallError>> listener;
  private @Nullable Boolean isConnected;
  private boolean isKeyDenied;

  private ConnectionMonitor(Task task, Consumer<Optional<CallError>> listener) {
    this.task = task;
    this.listener = listener;
  }

  /// Starts to monitor the connection.
  ///
  /// @param listener receives the first state and each change: the failure while the cluster does
  ///   not serve the client, and an empty value while it does
  public static void begin(Task task, Consumer<Optional<CallError>> listener) {
    new ConnectionMonitor(task.with(task.view().within(PATIENCE).retryingFor(0)), listener).probe();
  }

  private void probe() {
    read(task.restarted())
        .handle(done -> report(Optional.empty()), why -> report(Optional.of(why)));
  }

  /// Makes the linearizable read that tests the connection. A user who may not read the probe's key
  /// lists the members instead, which needs a quorum as well.
  private Promise<Done> read(Task attempt) {
    if (isKeyDenied) {
      var request = MemberListRequest.newBuilder().setLinearizable(true).build();
      return attempt.read(ClusterGrpc.getMemberListMethod(), request).map(response -> Done.DONE);
    }
    return attempt
        .read(KVGrpc.getRangeMethod(), GroupState.PROBE)
        .then(
            response -> Promise.done(),
            why -> {
              isKeyDenied = why.is(Status.Code.PERMISSION_DENIED);
              return isKeyDenied ? read(attempt) : Promise.failed(why);
            });
  }

  private void report(Optional<CallError> failure) {
    if (!task.isCancelled() && !Objects.equals(isConnected, failure.isEmpty())) {
      isConnected = failure.isEmpty();
      listener.accept(failure);
    }
    task.after(INTERVAL, this::probe);
  }
}
