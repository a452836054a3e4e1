package io.quorate.examples.bank;

/// Thrown if the bank refuses an operation. The operation has changed nothing.
public final class BankException extends RuntimeException {
  private static final long serialVersionUID = 1;

  BankException(String message) {
    super(message);
  }
}
