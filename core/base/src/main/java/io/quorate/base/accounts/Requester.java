package io.quorate.base.accounts;

import java.util.function.BooleanSupplier;

/// The caller that waits for a piece of work.
public interface Requester {
  /// Whether the caller has stopped waiting for the work. Any thread may call this method.
  boolean isCancelled();

  /// The charge of the call, with the account that pays for the work and the call's deadline.
  default Charge charge() {
    return Charge.NONE;
  }

  static Requester of(Charge charge, BooleanSupplier isCancelled) {
    return new Requester() {
      @Override
      public boolean isCancelled() {
        return isCancelled.getAsBoolean();
      }

      @Override
      public Charge charge() {
        return charge;
      }
    };
  }
}
