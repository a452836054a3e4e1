package io.quorate.client;

import java.util.List;

/// Runs one of two lists of operations atomically, at a single revision.
///
/// @param when the conditions
/// @param then the operations to run if all conditions hold, or if there are none
/// @param otherwise the operations to run if a condition fails
public record Transaction(List<Comparison> when, List<Operation> then, List<Operation> otherwise)
    implements Operation {

  public Transaction {
    when = List.copyOf(when);
    then = List.copyOf(then);
    otherwise = List.copyOf(otherwise);
  }
}
