package io.quorate.archive.format;

/// The kinds of files in an archive. A name consists of the archive's prefix, a number and the
/// suffix of the kind.
public enum FileKind {
  LOG(".log"),
  /// A base, which holds a snapshot of each group. It has the number of the log file with which its
  /// generation begins.
  BASE(".base"),
  /// A base that is being saved or uploaded.
  PART(".base.part"),
  /// The index of an uploaded archive, which lists the [FileHead]s of its log files. The file's
  /// number is 0.
  INDEX(".index"),

  // The following kinds are markers: only the name of such a file matters.

  /// A marker that says that the generations before its number are being deleted.
  EXPIRING(".expiring"),
  /// A marker for the archive that a backup has written last in this directory. The file's number
  /// is 0.
  CURRENT(".current"),
  /// A marker that says that an operator has asked for a new base. The file's number is 0.
  WANTED(".wanted"),
  /// A marker that says that the last verification passed, up to the log file with the marker's
  /// number.
  VERIFIED(".verified"),
  /// A marker that says that the last verification failed. The file's number is 0.
  FAILED(".failed");

  private final String suffix;

  FileKind(String suffix) {
    this.suffix = suffix;
  }

  String suffix() {
    return suffix;
  }
}
