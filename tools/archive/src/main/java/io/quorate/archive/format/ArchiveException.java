package io.quorate.archive.format;

import java.util.List;

/// Thrown if a request cannot be fulfilled from an archive. The message is meant for the operator.

public final class ArchiveException extends RuntimeException {
  private final boolean needsChoice;

  public ArchiveException(String message) {
    this(message, false);
  }

  private ArchiveException(String message, boolean needsChoice) {
    super(message);
    this.needsChoice = needsChoice;
  }

  /// An error for an ambiguous request, which lists the choices.
  ///
  /// @param choices one line for each choice, which begins with the option that selects it
  public static ArchiveException ofChoice(String why, List<String> choices) {
    return new ArchiveException(
        "%s. Choose one:\n  %s".formatted(why, String.join("\n  ", choices)), true);
  }

  public boolean needsChoice() {
    return needsChoice;
  }
}
