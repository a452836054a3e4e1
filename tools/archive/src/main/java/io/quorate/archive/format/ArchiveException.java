package io.quorate.archive.format;

import java.util.List;

/// An archive does not allow what was asked. The message is for the operator.

public final class ArchiveException extends RuntimeException {
  private final boolean needsChoice;

  public ArchiveException(String message) {
    this(message, false);
  }

  private ArchiveException(String message, boolean needsChoice) {
    super(message);
    this.needsChoice = needsChoice;
  }

  /// Several things fit what was asked.
  ///
  /// @param choices a line for each, which begins with the option that selects it
  public static ArchiveException ofChoice(String why, List<String> choices) {
    return new ArchiveException(
        "%s. Choose one:\n  %s".formatted(why, String.join("\n  ", choices)), true);
  }

  public boolean needsChoice() {
    return needsChoice;
  }
}
