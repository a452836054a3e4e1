package io.quorate.archive.format;

/// An archive does not allow what was asked. The message is for the operator.
public final class ArchiveException extends RuntimeException {
  public ArchiveException(String message) {
    super(message);
  }
}
