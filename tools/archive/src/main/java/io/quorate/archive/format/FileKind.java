package io.quorate.archive.format;

/// The kinds of files in an archive. A name consists of the archive's prefix, a number and the
/// suffix of the kind.
public enum FileKind {
  LOG(".log"),
  /// A base. It has the number of the log file with which its generation begins.
  BASE(".base"),
  /// A base that is being saved or uploaded.
  PART(".base.part"),
  /// The [FileHead]s of an uploaded archive. Its number is 0.
  INDEX(".index"),

  // The following kinds are markers: only the name of such a file matters.

  /// The generations before this number are being deleted.
  EXPIRING(".expiring"),
  /// Marks the archive that the last command in this directory has written. Its number is 0.
  CURRENT(".current"),
  /// An operator asks for a new base. Its number is 0.
  WANTED(".wanted"),
  /// The last verification has passed, up to the log file with this number.
  VERIFIED(".verified"),
  /// The last verification has failed. Its number is 0.
  FAILED(".failed");

  private final String suffix;

  FileKind(String suffix) {
    this.suffix = suffix;
  }

  String suffix() {
    return suffix;
  }
}
