package io.quorate.client;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import java.util.function.Function;

/// Runs calls to the cluster for the client's public types, with the settings of a [View], such as
/// the group and the timeout.
record Calls(Shell shell, View view) {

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

  <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
    return run(task -> task.write(method, request));
  }
}
