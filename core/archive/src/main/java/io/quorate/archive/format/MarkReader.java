package io.quorate.archive.format;

import java.io.Closeable;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the marks of a generation in their order, across its log files.
public final class MarkReader implements Closeable {
  private final Archive archive;
  private final Iterator<Map.Entry<Long, Stretch.File>> files;
  private @Nullable Frames frames;
  private String name = "";

  /// The size of the files before the present one.
  private long earlierBytes;

  public MarkReader(Archive archive, Generation generation) {
    this.archive = archive;
    this.files = generation.files().entrySet().iterator();
  }

  /// Null at the end.
  public @Nullable Mark next() throws IOException, DamagedFileException {
    while (frames == null || !frames.hasNext()) {
      if (!files.hasNext()) {
        return null;
      }
      earlierBytes = position();
      close();
      var file = files.next();
      name = FileKind.LOG.name(file.getKey());
      frames = new Frames(archive, name, 0, file.getValue().length());
      frames.next(); // the head
    }
    return frames.next(Mark.CODEC);
  }

  /// The name of the file with the last mark.
  public String file() {
    return name;
  }

  /// The number of bytes that were read.
  public long position() {
    return earlierBytes + (frames == null ? 0 : frames.position());
  }

  @Override
  public void close() throws IOException {
    if (frames != null) {
      frames.close();
    }
  }
}
