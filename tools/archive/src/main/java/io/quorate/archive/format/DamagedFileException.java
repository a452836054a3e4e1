package io.quorate.archive.format;

/// A file of an archive is damaged, or does not fit the files before it.
public final class DamagedFileException extends Exception {
  public DamagedFileException(String file, String why) {
    super("%s is damaged: %s".formatted(file, why));
  }
}
