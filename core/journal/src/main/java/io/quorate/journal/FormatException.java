package io.quorate.journal;

/// The stored data have a format that this version cannot read. Nothing was changed.
public final class FormatException extends DiskException {
  private static final long serialVersionUID = 1;

  /// @param what the stored item, as the subject of the message
  /// @param found the format of the item
  /// @param readable the one format that this version reads
  public FormatException(String what, Object found, Object readable) {
    super(message(what, found, readable));
  }

  private FormatException(String message) {
    super(message);
  }

  /// The data need features that this version lacks.
  ///
  /// @param what the stored item, as the subject of the message
  /// @param found the feature level of the item
  /// @param supported the highest feature level that this version supports
  public static FormatException ofLevel(String what, long found, long supported) {
    return new FormatException(levelMessage(what, found, supported));
  }

  /// The message of [#ofLevel] for data that come from another node.
  public static String levelMessage(String what, long found, long supported) {
    return "%s has feature level %s, and this version of Quorate supports levels up to %s: run the version that wrote it, or a newer one"
        .formatted(what, found, supported);
  }

  /// The message for data that come from another node.
  public static String message(String what, Object found, Object readable) {
    return "%s has format %s, and this version of Quorate reads format %s: run the version that wrote it, or a newer one"
        .formatted(what, found, readable);
  }
}
