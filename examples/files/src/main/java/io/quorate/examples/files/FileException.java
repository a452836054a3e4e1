package io.quorate.examples.files;

/// Thrown if the file system refuses an operation. The operation has changed nothing.
public final class FileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  FileException(String message) {
    super(message);
  }
}
