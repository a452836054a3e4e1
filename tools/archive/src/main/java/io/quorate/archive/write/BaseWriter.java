package io.quorate.archive.write;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.BaseIndex;
import io.quorate.archive.format.Frames;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.state.snapshot.SnapshotFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Writes the snapshots of a base to a file with a temporary name. Only one thread writes through
/// it.
public final class BaseWriter {
  private static final int FRAME_BYTES = 1 << 20;

  /// The file is forced to disk after this many bytes, because one large flush at the end would
  /// delay the writing of restore points.
  private static final long FORCE_BYTES = 32 << 20;

  private final Archive archive;
  private final LongSupplier clock;
  private final ArchiveFiles.Output file;
  private final WireWriter frame = new WireWriter();
  private final List<BaseIndex.Part> parts = new ArrayList<>();
  private long length;
  private long forced;
  private long time;

  /// The revision of the snapshot that is being written; 0 before its first frame.
  private long revision;

  private volatile boolean isAbandoned;

  BaseWriter(Archive archive, ArchiveFiles.Output file, LongSupplier clock) {
    this.archive = archive;
    this.clock = clock;
    this.file = file;
  }

  /// Appends the next bytes of the current group's snapshot.
  public void add(Bytes bytes) throws IOException {
    if (isAbandoned) {
      throw new IOException("its log has a gap");
    } else if (time == 0) {
      time = clock.getAsLong();
    }
    frame.raw(bytes);
    if (frame.length() >= FRAME_BYTES) {
      writeFrame();
    }
  }

  /// Ends the snapshot of a group, after all its bytes have been added.
  public void endSnapshot(String group) throws IOException {
    writeFrame();
    parts.add(
        new BaseIndex.Part(group, revision, parts.isEmpty() ? 0 : parts.getLast().end(), length));
    revision = 0;
  }

  private void writeFrame() throws IOException {
    var content = Bytes.of(frame.array(), 0, frame.length());
    if (revision == 0) {
      revision = revisionOf(content);
    }
    append(Frames.encode(content, archive.compression()));
    frame.clear();
  }

  private long revisionOf(Bytes beginning) throws IOException {
    try {
      var head = SnapshotFormat.headOf(beginning);
      if (head.cluster() != archive.id().cluster()) {
        throw new IOException("another cluster has answered");
      }
      return head.newest();
    } catch (MalformedException e) {
      throw new IOException("the node has sent no valid snapshot: " + e.getMessage(), e);
    }
  }

  private void append(Bytes bytes) throws IOException {
    file.append(bytes);
    length += bytes.length();
    if (length - forced >= FORCE_BYTES) {
      file.force();
      forced = length;
    }
  }

  /// Writes the index and makes the file durable, after all snapshots have ended.
  public void finish() throws IOException {
    append(
        new BaseIndex(archive.id().cluster(), time, parts).encodeAt(length, archive.compression()));
    file.force();
  }

  /// Makes the next [#add] fail. The loop may call this at any time.
  void abandon() {
    isAbandoned = true;
  }

  boolean isAbandoned() {
    return isAbandoned;
  }

  /// The time of the base backup in milliseconds since 1970, as in [BaseIndex#time].
  long time() {
    return time;
  }

  long length() {
    return length;
  }

  void close() throws IOException {
    file.close();
  }
}
