package io.quorate.client;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.AdminSessions;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import java.util.function.Function;

/// Runs calls to the cluster for the client's public types, with the settings of a [View], such as
/// the group and the timeout.
record Calls(Shell shell, View view) {
  /// The additional time for a change of members, protocol or options. A node answers when the
  /// groups have carried the change out, or after 30 seconds.
  static final long CHANGE_WAIT = 35 * Loop.SECOND;

  Calls with(View other) {
    return new Calls(shell, other);
  }

  <T> Shell.Job<T> start(Function<Task, Promise<T>> work) {
    return shell.start(view, work);
  }

  <T> T run(Function<Task, Promise<T>> work) {
    if (Thread.currentThread().isInterrupted()) {
      throw QuorateException.of(CallError.INTERRUPTED);
    }
    return start(work).await();
  }

  <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
    return run(task -> task.read(method, request));
  }

  <Q, A> A readSettled(MethodDescriptor<Q, A> method, Q request) {
    return run(task -> task.readSettled(method, request));
  }

  /// Changes users, roles, groups or members.
  <Q, A> A change(MethodDescriptor<Q, A> method, Q request) {
    return run(task -> AdminSessions.ofCluster(task).change(task, method, request));
  }

  /// Makes a change that a node may hold for `hold` nanoseconds, beyond the timeout.
  ///
  /// @param plainKind how the change may be repeated without a session
  <Q, A> A change(MethodDescriptor<Q, A> method, Q request, long hold, Call.Kind plainKind) {
    return run(task -> change(task, method, request, hold, plainKind));
  }

  static <Q, A> Promise<A> change(
      Task task, MethodDescriptor<Q, A> method, Q request, long hold, Call.Kind plainKind) {
    return AdminSessions.ofCluster(task)
        .change(
            task,
            method,
            request,
            hold,
            () ->
                task.until(task.deadline() + hold)
                    .call(plainKind, method, request)
                    .waitingAtNode(hold)
                    .start());
  }

  /// Changes the history or the alarms of the view's group.
  <Q, A> A maintain(MethodDescriptor<Q, A> method, Q request) {
    return run(task -> AdminSessions.ofGroup(task).change(task, method, request));
  }

  /// Makes a call that changes nothing in a log, and so cannot be numbered.
  <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
    return run(task -> task.write(method, request));
  }
}
