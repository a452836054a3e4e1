package io.quorate.journal;

/// A disk operation failed. The node must stop. Its acknowledged writes are durable.
public class DiskException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DiskException(String message) {
    super(message);
  }

  public DiskException(String message, Throwable cause) {
    super(message, cause);
  }
}
