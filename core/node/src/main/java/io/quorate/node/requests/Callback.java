package io.quorate.node.requests;

import java.util.function.Consumer;

/// Takes the outcome of an asynchronous call. Exactly one of its methods is called, once, in the
/// node's loop.
///
/// @param <T> the result

public interface Callback<T> {
  void onResult(T result);

  void onFailure(CallFailure why);

  static <T> Callback<T> of(Consumer<T> then, Consumer<CallFailure> failed) {
    return new Callback<>() {
      @Override
      public void onResult(T result) {
        then.accept(result);
      }

      @Override
      public void onFailure(CallFailure why) {
        failed.accept(why);
      }
    };
  }

  /// Returns a callback that does nothing, for a call whose outcome does not matter, or that is
  /// repeated later if it fails.
  static <T> Callback<T> ignored() {
    return of(_ -> {}, _ -> {});
  }
}
