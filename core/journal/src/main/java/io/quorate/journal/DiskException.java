package io.quorate.journal;

/// Thrown when a disk operation has failed. The node must then stop. The writes that it has
/// acknowledged are durable.
public class DiskException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DiskException(String message) {
    super(message);
  }

  public DiskException(String message, Throwable cause) {
    super(message, cause);
  }
}
