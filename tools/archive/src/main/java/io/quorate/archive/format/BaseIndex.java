package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.WireWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// The index of a base backup, which holds a snapshot of each group. The index is the last frame of
/// the base's file. The frames before it hold the groups' snapshots, one after another. The file
/// ends with the offset of the index frame, in 8 bytes.
///
/// @param time the time of the base, in milliseconds since 1970. The snapshots show a moment before
///   this time
/// @param parts one part for each group, starting with `default`
public record BaseIndex(long cluster, long time, List<Part> parts) {
  /// The snapshot of one group, in the frames between two offsets.
  public record Part(String group, long revision, long from, long end) {
    private static final Codec<Part> CODEC =
        Codec.of(
            (part, out) -> {
              out.string(part.group);
              out.varint(part.revision);
              out.varint(part.from);
              out.varint(part.end);
            },
            in -> new Part(in.string(), in.count(), in.count(), in.count()));
  }

  private static final Codec<BaseIndex> CODEC =
      Codec.of(
          (index, out) -> {
            Archive.writeVersion(out);
            out.u64(index.cluster);
            out.u64(index.time);
            out.list(index.parts, Part.CODEC::write);
          },
          in -> {
            Archive.checkVersion(in);
            return new BaseIndex(in.u64(), in.u64(), in.list(1, Part.CODEC::read));
          });

  public Optional<Part> partOf(String group) {
    return parts.stream().filter(part -> part.group.equals(group)).findFirst();
  }

  /// Encodes the end of a base file: this index and its offset, which is the length of the
  /// snapshots before it.
  public Bytes encodeAt(long offset, Compression compression) {
    var out = new WireWriter();
    out.raw(Frames.encode(CODEC.encode(this), compression));
    out.u64(offset);
    return out.toBytes();
  }

  public static BaseIndex read(Archive archive, String name, long size)
      throws IOException, DamagedFileException {
    long end = size - Long.BYTES;
    try (var last = archive.files().read(name, Math.max(0, end))) {
      var bytes = last.readNBytes(Long.BYTES);
      long offset = bytes.length < Long.BYTES ? -1 : ByteBuffer.wrap(bytes).getLong();
      if (offset <= 0 || offset >= end) {
        throw new DamagedFileException(name, "its end is missing or not valid");
      }
      try (var frames = new Frames(archive, name, offset, end)) {
        return frames.next(CODEC);
      }
    } catch (ReadableFiles.UnreadableException e) {
      throw new DamagedFileException(name, String.valueOf(e.getMessage()));
    }
  }
}
