package io.quorate.base.accounts;

import java.util.function.BooleanSupplier;

/// Whoever waits for some work.
public interface Requester {
  /// Whether nobody waits any more. Any thread may ask.
  boolean isCancelled();

  /// Who pays for the work, and until when it is of use.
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
