package io.quorate.client.core.machine;

import io.quorate.client.core.CallError;
import org.jspecify.annotations.Nullable;

/// Receives the outcome of a command or a read. The loop and the copy's thread may both report one,
/// and the first counts.
public interface Reply<T extends @Nullable Object> {
  void complete(T result);

  void fail(CallError why);

  /// Reports that the function of a read has thrown an exception.
  void onThrown(Throwable thrown);

  boolean isDone();
}
