package io.quorate.archive.write;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Frames;
import io.quorate.archive.format.LogHead;
import io.quorate.archive.format.Mark;
import io.quorate.archive.format.Positions;
import io.quorate.base.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Appends marks to the log files. It never changes a byte that it has written. After a failure, it
/// continues with a new file, whose head says where the previous one ends.
final class LogWriter {
  private final Archive archive;

  /// The number of the newest file; 0 if there is none.
  private long number;

  /// The durable bytes of that file.
  private long length;

  private long begunAt;
  private long markedAt;

  /// Null unless marks may be appended to the newest file.
  private ArchiveFiles.@Nullable Output file;

  /// The number of the first file of the chain; 0 if the next file begins a chain.
  private long chain;

  LogWriter(Archive archive, Catalog catalog) throws IOException {
    this.archive = archive;
    this.number = catalog.lastNumber();
    var open = catalog.open();
    if (open != null) {
      // A command that was killed may have left its last mark in the page cache.
      archive.files().force(FileKind.LOG.name(number));
      length = open.files().lastEntry().getValue().length();
      chain = open.lastHead().chain();
      markedAt = open.until();
    }
  }

  long number() {
    return number;
  }

  boolean hasChain() {
    return chain != 0;
  }

  /// The next file begins a new chain.
  void endChain() {
    chain = 0;
  }

  /// Whether the next mark needs a new file.
  boolean isDue(long now, Archiver.Limits limits) {
    return file == null
        || length >= limits.fileBytes()
        || Math.abs(now - begunAt) >= limits.fileMillis();
  }

  /// Seals the present file, and begins the next one.
  void roll(LogHead.Origin origin, long newestBase, long now, Positions positions)
      throws IOException {
    seal();
    long next = number + 1;
    var head =
        new LogHead(
            origin,
            next,
            chain == 0 ? next : chain,
            length,
            newestBase,
            chain == 0 ? now : markedAt,
            positions);
    file = archive.files().create(FileKind.LOG.name(next));
    length = write(LogHead.CODEC.encode(head));
    number = next;
    chain = head.chain();
    begunAt = now;
    markedAt = head.time();
  }

  /// The mark is durable afterwards.
  void append(Mark mark) throws IOException {
    length += write(Mark.CODEC.encode(mark));
    markedAt = mark.time();
  }

  /// @return the length of the frame
  private int write(Bytes content) throws IOException {
    var frame = Frames.encode(content, archive.compression());
    var output = requireNonNull(file);
    try {
      output.append(frame);
      output.force();
      return frame.length();
    } catch (IOException e) {
      seal();
      throw e;
    }
  }

  void seal() throws IOException {
    var sealed = file;
    file = null;
    if (sealed != null) {
      sealed.close();
    }
  }
}
