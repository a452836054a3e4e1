package io.quorate.archive.format;

import java.util.Locale;

/// Identifies an archive. The id of its cluster is not enough, because a cluster that is founded or
/// restored with the same flags gets the same id.
///
/// @param suffix 24 random bits; 0 for an archive of 0.7.0 that no later version has continued

public record ArchiveId(long cluster, int suffix) {
  /// The regular expression that matches the text of an archive id.
  public static final String FORM = "[0-9a-f]{1,16}-[0-9a-f]{6}";

  public static final int MAX_SUFFIX = 0xff_ffff;

  /// Parses an archive id.
  ///
  /// @param text a string that matches [#FORM]
  public static ArchiveId parse(String text) {
    int dash = text.indexOf('-');
    return new ArchiveId(
        Long.parseUnsignedLong(text, 0, dash, 16),
        Integer.parseInt(text, dash + 1, text.length(), 16));
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%x-%06x", cluster, suffix);
  }
}
