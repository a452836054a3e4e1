package io.quorate.services.rpc;

import java.util.List;

/// The methods that one class serves.
///
/// @param <S> the class that serves the methods
public record MethodTable<S>(List<Row<S>> rows) {
  /// A method with its handler.
  public record Row<S>(ApiMethod<?> method, Binder<S> binder) {}

  /// Registers one method, served by an instance of `S`, in the node's [RpcMethods].
  public interface Binder<S> {
    /// Registers the method, served by `service`, in `rpcs`.
    void bind(S service, RpcMethods rpcs);
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // safe, because the list is a copy of the array
  public static <S> MethodTable<S> of(Row<S>... rows) {
    return new MethodTable<>(List.of(rows));
  }
}
