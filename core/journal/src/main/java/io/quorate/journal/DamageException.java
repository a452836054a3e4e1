package io.quorate.journal;

/// Thrown when durable data are damaged. Acknowledged writes may be lost on this disk, so its
/// replicas must not take part in the cluster until they are replaced.
public final class DamageException extends Exception {
  private static final long serialVersionUID = 1;

  public DamageException(String file, long offset, String what) {
    this("%s is damaged at offset %s: %s".formatted(file, offset, what));
  }

  /// Creates an exception without a file offset, for files that are missing or do not belong
  /// together.
  public DamageException(String message) {
    super(message);
  }
}
