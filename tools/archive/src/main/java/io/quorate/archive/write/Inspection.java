package io.quorate.archive.write;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.BaseIndex;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Frames;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Looks for missing and damaged files in the newest generation. It reads the generation's files a
/// little at a time, and pauses between two passes over them.

final class Inspection {
  private static final long STEP_BYTES = 8 << 20;
  private static final int STEP_FILES = 100;

  /// The pause after a pass over the files, as a multiple of the time that the pass took.
  private static final int REST_FACTOR = 10;

  /// A file that the generation must contain, with its minimum size.
  ///
  /// @param framesEnd the offset at which its last frame ends
  private record Expected(String name, long size, long framesEnd) {}

  private final Archive archive;
  private final Loop loop;
  private final long minRestMillis;

  /// The files that the current inspection pass has not finished checking.
  private final Deque<Expected> unread = new ArrayDeque<>();

  private long generation;
  private long offset;
  private long begunAt;
  private long restsUntil;

  Inspection(Archive archive, Loop loop, long minRestMillis) {
    this.archive = archive;
    this.loop = loop;
    this.minRestMillis = minRestMillis;
  }

  private List<Expected> filesOf(Generations.Base base, LogWriter log) {
    var files = new ArrayList<Expected>();
    var baseName = archive.name(FileKind.BASE, base.number());
    files.add(new Expected(baseName, base.bytes(), base.bytes() - Long.BYTES));
    log.lengthsFrom(base.number())
        .forEach((number, length) ->
            files.add(new Expected(archive.name(FileKind.LOG, number), length, length)));
    return files;
  }

  /// Checks that each file of a generation exists and has at least its expected size.
  ///
  /// @return a sentence about the first file that is missing or too short; null if there is none
  @Nullable String checkSizes(Generations.Base base, LogWriter log, Map<String, Long> listing) {
    for (var file : filesOf(base, log)) {
      var size = listing.get(file.name);
      if (size == null) {
        return file.name + " is missing";
      } else if (size < file.size) {
        return "%s is damaged: it has only %s of its %s bytes"
            .formatted(file.name, size, file.size);
      }
    }
    return null;
  }

  /// Checks the next frames, unless the inspection is resting between two passes.
  ///
  /// @return a sentence about a damaged file; null if it has found none
  @Nullable String checkSomeFrames(Generations.Base base, LogWriter log) {
    try {
      if (base.number() != generation || (unread.isEmpty() && loop.elapsed() >= restsUntil)) {
        generation = base.number();
        begunAt = loop.elapsed();
        offset = 0;
        unread.clear();
        unread.addAll(filesOf(base, log));
        var _ = BaseIndex.read(archive, unread.getFirst().name, base.bytes());
      }
      long left = STEP_BYTES;
      for (int files = 0; files < STEP_FILES && left > 0 && !unread.isEmpty(); files++) {
        left -= checkFirstFile(left);
        long now = loop.elapsed();
        restsUntil = now + Math.max(minRestMillis, REST_FACTOR * (now - begunAt));
      }
      return null;
    } catch (IOException | DamagedFileException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Checks the next frames of the first unfinished file, until at least `bytes` are read or the
  /// file ends.
  ///
  /// @return the number of bytes that were read
  private long checkFirstFile(long bytes) throws IOException, DamagedFileException {
    var file = unread.getFirst();
    long from = offset;
    try (var frames = new Frames(archive, file.name, from, file.framesEnd)) {
      while (frames.hasNext() && frames.position() - from < bytes) {
        frames.skip();
      }
      offset = frames.position();
      if (!frames.hasNext()) {
        unread.removeFirst();
        offset = 0;
      }
      return frames.position() - from;
    }
  }
}
