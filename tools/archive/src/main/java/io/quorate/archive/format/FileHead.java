package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The summary of a log file's first frame that the catalog needs. It is the file's [LogHead]
/// without the log positions of the groups.
///
/// @param length the size of the head's frame
/// @param lastGroup the highest number that a group is known to have had, as in [Mark#lastGroup]
/// @param isOld whether version 0.7.0 wrote the file, in which case the clock may have stepped
///   within it
public record FileHead(
    long cluster,
    long number,
    long chain,
    long previousLength,
    long newestBase,
    long time,
    long length,
    int lastGroup,
    boolean isOld) {
  private static final Codec<List<FileHead>> INDEX =
      Codec.of(
          (heads, out) -> {
            Archive.writeVersion(out);
            out.list(heads, FileHead::write);
          },
          in -> {
            Archive.checkVersion(in);
            return in.list(1, FileHead::read);
          });

  public static FileHead of(LogHead head, long length) {
    return new FileHead(
        head.origin().cluster(),
        head.number(),
        head.chain(),
        head.previousLength(),
        head.newestBase(),
        head.time(),
        length,
        head.positions().lastGroup(),
        !head.positions().knowsEndedGroups());
  }

  /// Reads the first frame of a log file, and returns its summary.
  public static FileHead read(Archive archive, long number, long size)
      throws IOException, DamagedFileException {
    try (var frames = new Frames(archive, archive.name(FileKind.LOG, number), 0, size)) {
      return of(frames.next(LogHead.CODEC), frames.position());
    }
  }

  /// Encodes an archive's index file. It lists the [FileHead]s of the log files, so that a reader
  /// need not fetch each log file.
  public static Bytes encodeIndex(Collection<FileHead> heads, Compression compression) {
    return Frames.encode(INDEX.encode(List.copyOf(heads)), compression);
  }

  /// Reads an archive's index file, and returns the heads in it by file number. The result is empty
  /// if the archive has no intact index.
  static NavigableMap<Long, FileHead> readIndex(Archive archive, Map<String, Long> listing)
      throws IOException {
    NavigableMap<Long, FileHead> heads = new TreeMap<>();
    var name = archive.name(FileKind.INDEX, 0);
    if (listing.containsKey(name)) {
      // The index file may have grown since the files were listed, so its listed size is not used
      // as a limit.
      try (var frames = new Frames(archive, name, 0, Long.MAX_VALUE)) {
        frames.next(INDEX).forEach(head -> heads.put(head.number, head));
      } catch (DamagedFileException e) {
        // A damaged index is ignored, because the same heads can be read from the log files
        // themselves.
      }
    }
    return heads;
  }

  private static void write(FileHead head, WireWriter out) {
    out.u64(head.cluster);
    out.varint(head.number);
    out.varint(head.chain);
    out.varint(head.previousLength);
    out.varint(head.newestBase);
    out.u64(head.time);
    out.varint(head.length);
    out.u32(head.lastGroup);
    out.u8(head.isOld ? 1 : 0);
  }

  private static FileHead read(WireReader in) throws MalformedException {
    return new FileHead(
        in.u64(),
        in.count(),
        in.count(),
        in.count(),
        in.count(),
        in.u64(),
        in.count(),
        in.u32(),
        in.u8() != 0);
  }
}
