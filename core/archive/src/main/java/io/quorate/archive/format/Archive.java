package io.quorate.archive.format;

import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// The files of one archive.
public record Archive(ArchiveFiles files, Compression compression) {
  private static final int VERSION = 1;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /// Formats milliseconds since 1970 as all messages show them, and as `--at` takes them.
  public static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  static void writeVersion(WireWriter out) {
    out.u8(VERSION);
  }

  /// @throws ArchiveException if it is another version. That is no damage, so nothing may replace
  ///   the file
  static void checkVersion(WireReader in) throws MalformedException {
    int version = in.u8();
    if (version != VERSION) {
      throw new ArchiveException(
          "the archive has format %s, but this version supports only format %s: use the version that wrote it"
              .formatted(version, VERSION));
    }
  }
}
