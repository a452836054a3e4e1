package io.quorate.archive.format;

/// A position in an archive's log, between two restore points ([Mark]s).
///
/// @param file the number of a log file
/// @param marks how many marks of that file are before the place
public record LogPoint(long file, int marks) implements Comparable<LogPoint> {
  public static final LogPoint END = new LogPoint(Long.MAX_VALUE, 0);

  @Override
  public int compareTo(LogPoint other) {
    return file == other.file
        ? Integer.compare(marks, other.marks)
        : Long.compare(file, other.file);
  }

  public boolean isBefore(LogPoint other) {
    return compareTo(other) < 0;
  }
}
