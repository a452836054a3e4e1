package io.quorate.client.core;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A set of pending waits that are cancelled together. Cancelling a scope also cancels its child
/// scopes.
final class Scope {
  private final @Nullable Scope parent;

  /// The waits of this scope and of all scopes below it. A parent holds no reference to its
  /// children, so a scope without waits can be garbage collected.
  private final Set<Consumer<CallError>> waits = new LinkedHashSet<>();

  private @Nullable CallError reason;

  Scope(@Nullable Scope parent) {
    this.parent = parent;
  }

  /// Returns why this scope or one of its ancestors was cancelled, or null if none was.
  @Nullable CallError reason() {
    return reason != null || parent == null ? reason : parent.reason();
  }

  void add(Consumer<CallError> wait) {
    for (var scope = this; scope != null; scope = scope.parent) {
      scope.waits.add(wait);
    }
  }

  void remove(Consumer<CallError> wait) {
    for (var scope = this; scope != null; scope = scope.parent) {
      scope.waits.remove(wait);
    }
  }

  void cancel(CallError why) {
    if (reason == null) {
      reason = why;
      for (var wait : List.copyOf(waits)) {
        if (waits.contains(wait)) {
          wait.accept(why);
        }
      }
    }
  }
}
