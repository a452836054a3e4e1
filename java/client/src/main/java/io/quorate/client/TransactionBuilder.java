package io.quorate.client;

import java.util.ArrayList;
import java.util.List;

/// Collects the parts of a [Transaction], and runs it. It is not thread-safe.
public final class TransactionBuilder {
  private final KeyValues target;
  private final List<Comparison> when = new ArrayList<>();
  private final List<Operation> then = new ArrayList<>();
  private final List<Operation> otherwise = new ArrayList<>();

  TransactionBuilder(KeyValues target) {
    this.target = target;
  }

  /// Adds conditions that must all hold for the operations of [#then] to run.
  public TransactionBuilder when(Comparison... conditions) {
    when.addAll(List.of(conditions));
    return this;
  }

  /// Adds operations that run if all conditions hold.
  public TransactionBuilder then(Operation... operations) {
    then.addAll(List.of(operations));
    return this;
  }

  /// Adds operations that run if a condition fails.
  public TransactionBuilder otherwise(Operation... operations) {
    otherwise.addAll(List.of(operations));
    return this;
  }

  public TransactionResult commit() {
    return target.transact(new Transaction(when, then, otherwise));
  }
}
