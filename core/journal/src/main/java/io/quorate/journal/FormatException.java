package io.quorate.journal;

/// Thrown when stored data have a format that this version cannot read. The data are left
/// unchanged.
public final class FormatException extends DiskException {
  private static final long serialVersionUID = 1;

  /// Creates an exception for a stored item with an unreadable format version.
  ///
  /// @param what the stored item, as the subject of the message
  /// @param found the format of the item
  /// @param readable the one format that this version reads
  public FormatException(String what, Object found, Object readable) {
    super(message(what, found, readable));
  }

  private FormatException(String message) {
    super(message);
  }

  /// Returns an exception for stored data that need a higher feature level than this version
  /// supports.
  ///
  /// @param what the stored item, as the subject of the message
  /// @param found the feature level of the item
  /// @param supported the highest feature level that this version supports
  public static FormatException ofLevel(String what, long found, long supported) {
    return new FormatException(levelMessage(what, found, supported));
  }

  /// Returns the error message for a feature level that is too high, as in [#ofLevel], for use with
  /// data that come from another node.
  public static String levelMessage(String what, long found, long supported) {
    return "%s has feature level %s, and this version of Quorate supports levels up to %s: run the version that wrote it, or a newer one"
        .formatted(what, found, supported);
  }

  /// Returns the error message for an unreadable format version, for use with data that come from
  /// another node.
  public static String message(String what, Object found, Object readable) {
    return "%s has format %s, and this version of Quorate reads format %s: run the version that wrote it, or a newer one"
        .formatted(what, found, readable);
  }
}
