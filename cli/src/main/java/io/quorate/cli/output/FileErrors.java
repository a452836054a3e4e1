package io.quorate.cli.output;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/// Explains why a file cannot be written, because the messages of the JDK often contain only the
/// file's name.
public final class FileErrors {
  private FileErrors() {}

  public static String reason(Path file, IOException e) {
    return switch (e) {
      case NoSuchFileException missing ->
          "directory %s does not exist".formatted(file.toAbsolutePath().getParent());
      case NotDirectoryException other -> "it is not a directory";
      case AccessDeniedException denied -> "permission denied";
      case FileSystemException failed when failed.getReason() != null -> failed.getReason();
      default -> String.valueOf(e.getMessage());
    };
  }
}
