package io.quorate.archive.format;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The kinds of files in an archive. A name consists of a number and the suffix of the kind.
public enum FileKind {
  LOG(".log"),
  /// Has the number of the log file with which its generation begins.
  BASE(".base"),
  /// A base that is being saved.
  PART(".base.part");

  private static final int DIGITS = 10;

  private final String suffix;

  FileKind(String suffix) {
    this.suffix = suffix;
  }

  public String name(long number) {
    var digits = Long.toString(number);
    return "0".repeat(Math.max(0, DIGITS - digits.length())) + digits + suffix;
  }

  public boolean matches(String name) {
    return name.length() == DIGITS + suffix.length()
        && name.endsWith(suffix)
        && name.chars().limit(DIGITS).allMatch(each -> each >= '0' && each <= '9');
  }

  /// The sizes of the files of this kind, by their numbers.
  ///
  /// @param files the result of [ArchiveFiles#list]
  public NavigableMap<Long, Long> among(Map<String, Long> files) {
    var sizes = new TreeMap<Long, Long>();
    files.forEach((name, size) -> {
      if (matches(name)) {
        sizes.put(Long.parseLong(name, 0, DIGITS, 10), size);
      }
    });
    return sizes;
  }
}
