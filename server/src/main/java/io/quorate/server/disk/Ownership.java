package io.quorate.server.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Handles files that belong to another user than the one who runs the process.
public final class Ownership {
  private static final Path SELF = Path.of("/proc/self");

  private Ownership() {}

  /// Describes a denied access, with the owner of the file or of its nearest visible directory.
  public static String describeDenial(Path file) {
    var denied = "permission denied for " + file;
    var visible = file.toAbsolutePath();
    while (!Files.exists(visible) && visible.getParent() != null) {
      visible = visible.getParent();
    }
    try {
      return "%s: this process runs as the user %s, and %s belongs to %s"
          .formatted(
              denied, Files.getOwner(SELF).getName(), visible, Files.getOwner(visible).getName());
    } catch (IOException e) {
      return denied;
    }
  }

  /// Gives all files of a directory tree the owner and the group of `directory`, if the process
  /// runs as root. This lets root fill the data directory of a service.
  public static void copy(Path directory, Path tree) throws IOException {
    if (!Files.exists(SELF) || !Files.getAttribute(SELF, "unix:uid").equals(0)) {
      return;
    }
    try (var files = Files.walk(tree)) {
      for (var file : files.toList().reversed()) {
        for (var id : List.of("unix:uid", "unix:gid")) {
          var wanted = Files.getAttribute(directory, id);
          if (!wanted.equals(Files.getAttribute(file, id, NOFOLLOW_LINKS))) {
            Files.setAttribute(file, id, wanted, NOFOLLOW_LINKS);
          }
        }
      }
    }
  }
}
