package io.quorate.archive.format;

/// Thrown if a file of an archive is damaged, or is inconsistent with the files before it.
public final class DamagedFileException extends Exception {
  public DamagedFileException(String file, String why) {
    super("%s is damaged: %s".formatted(file, why));
  }
}
