package io.quorate.api.tls;

/// A file for TLS is not usable. The message names the file and the cause, and never shows a key.
public final class TlsFileException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public TlsFileException(String message) {
    super(message);
  }
}
