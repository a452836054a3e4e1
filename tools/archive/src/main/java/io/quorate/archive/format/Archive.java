package io.quorate.archive.format;

import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The files of one archive, among those of a directory or a bucket.
///
/// @param prefix the beginning of its files' names; empty if version 0.7.0 began the archive
public record Archive(ArchiveId id, String prefix, ReadableFiles files, Compression compression) {
  private static final int VERSION = 1;
  private static final int DIGITS = 10;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /// An archive whose files are named after its id.
  public Archive(ArchiveId id, ReadableFiles files, Compression compression) {
    this(id, id + "-", files, compression);
  }

  public String name(FileKind kind, long number) {
    var digits = Long.toString(number);
    return prefix + "0".repeat(Math.max(0, DIGITS - digits.length())) + digits + kind.suffix();
  }

  /// Picks this archive's files of one kind from a listing, and returns their sizes by file number.
  ///
  /// @param listing the result of [ReadableFiles#list]
  public NavigableMap<Long, Long> among(Map<String, Long> listing, FileKind kind) {
    var sizes = new TreeMap<Long, Long>();
    int end = prefix.length() + DIGITS;
    listing.forEach((name, size) -> {
      if (name.length() == end + kind.suffix().length()
          && name.startsWith(prefix)
          && name.endsWith(kind.suffix())
          && name.substring(prefix.length(), end).chars().allMatch(Archive::isDigit)) {
        sizes.put(Long.parseLong(name, prefix.length(), end, 10), size);
      }
    });
    return sizes;
  }

  private static boolean isDigit(int each) {
    return each >= '0' && each <= '9';
  }

  /// Formats a time, given in milliseconds since 1970, in the form that all messages use and that
  /// `--at` accepts.
  public static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  static void writeVersion(WireWriter out) {
    out.u8(VERSION);
  }

  /// Reads a file's format version, and checks that it is the supported one.
  ///
  /// @throws ArchiveException if the file has another format version. That is not damage, so
  ///   nothing may replace the file
  static void checkVersion(WireReader in) throws MalformedException {
    int version = in.u8();
    if (version != VERSION) {
      throw new ArchiveException(
          "the archive has format %s, but this version supports only format %s: use the version that wrote it"
              .formatted(version, VERSION));
    }
  }
}
