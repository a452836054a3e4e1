package io.quorate.server.restore;

import static java.util.Objects.requireNonNull;

import io.quorate.node.Node;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.ExclusiveFile;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/// The data with which a cluster begins: one snapshot file for its group `default`, or a directory
/// with the snapshot `NAME.db` of each group.
///
/// The directory also has a list of the groups. The list gets its final name last, so a directory
/// without it is incomplete. Each line has the SHA-256 of a snapshot and the name of its group,
/// because a snapshot does not contain that name.
///
/// @param skipHashCheck whether a file of etcd may have a wrong SHA-256, or none
public record ClusterSnapshot(Path path, boolean skipHashCheck, Progress progress) {
  private static final String LIST = "groups.txt";

  /// The name of the marker file of a directory whose snapshots are still being saved.
  private static final String UNFINISHED = LIST + ".part";

  private static final String SNAPSHOT = ".db";

  /// Whether a directory holds the snapshots of a finished save.
  public static boolean isSavedIn(Path directory) {
    return Files.exists(directory.resolve(LIST))
        && Files.exists(directory.resolve(GroupEntry.DEFAULT + SNAPSHOT));
  }

  /// Chooses the file for the next group that is saved to a directory. If its name differs only in
  /// case from the name of an earlier group, the file gets a suffix, because many file systems
  /// ignore case.
  public static Path newFile(Path directory, String group, Set<String> earlier) throws IOException {
    var suffixed = suffixedFile(directory, group);
    if (earlier.stream().anyMatch(group::equalsIgnoreCase)) {
      return suffixed;
    }
    // An unfinished save may have left a file with the suffixed name.
    Files.deleteIfExists(suffixed);
    return directory.resolve(group + SNAPSHOT);
  }

  /// Returns the snapshot file of a group under its alternative name, whose suffix is a bit mask of
  /// the capital letters in the group's name. It cannot collide with another group's file, because
  /// the suffix begins with a tilde, which no group has in its name.
  private static Path suffixedFile(Path directory, String group) {
    long capitals = 0;
    for (int i = 0; i < group.length(); i++) {
      capitals |= Character.isUpperCase(group.charAt(i)) ? 1L << i : 0;
    }
    return directory.resolve(group + "~" + Long.toHexString(capitals) + SNAPSHOT);
  }

  private static Path file(Path directory, String group) {
    var suffixed = suffixedFile(directory, group);
    return Files.exists(suffixed) ? suffixed : directory.resolve(group + SNAPSHOT);
  }

  /// Creates a directory for snapshots. It may exist if it is empty, or if an earlier save did not
  /// finish.
  ///
  /// @return the marker of the unfinished directory, which keeps other saves out until it is closed
  /// @throws UsageException if it has other content, or another command saves to it
  public static ExclusiveFile prepare(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      Files.createDirectory(directory, OwnerOnly.DIRECTORY);
      forceEntry(directory);
    }
    var marker = directory.resolve(UNFINISHED);
    try (var inside = Files.list(directory)) {
      if (Files.notExists(marker) && inside.findAny().isPresent()) {
        throw notEmpty(directory);
      }
    }
    var taken = ExclusiveFile.take(marker, directory);
    if (Files.exists(directory.resolve(LIST))) {
      // Another save has just finished in this directory.
      try (taken) {
        taken.delete();
      }
      throw notEmpty(directory);
    }
    return taken;
  }

  /// Undoes [#prepare], unless the directory has other files. In that case the marker file stays,
  /// because the next save accepts a non-empty directory only if it has that marker.
  ///
  /// @param isNew whether [#prepare] has created the directory
  public static void abandon(Path directory, ExclusiveFile marker, boolean isNew)
      throws IOException {
    try (var inside = Files.list(directory)) {
      if (!inside.allMatch(directory.resolve(UNFINISHED)::equals)) {
        return;
      }
    }
    marker.delete();
    try {
      if (isNew) {
        Files.delete(directory);
      }
    } catch (DirectoryNotEmptyException e) {
      // The directory is not deleted, because another save has begun in it.
    }
  }

  private static UsageException notEmpty(Path directory) {
    return new UsageException(directory + " is not empty: choose a new directory");
  }

  /// Completes a directory of snapshots.
  ///
  /// @param marker the marker file that [#prepare] has returned
  /// @param sums the SHA-256 of each snapshot by the name of its group, with `default` first
  public static void complete(Path directory, ExclusiveFile marker, Map<String, String> sums)
      throws IOException {
    var list = new StringBuilder();
    sums.forEach((group, sum) -> list.append(sum).append("  ").append(group).append('\n'));
    var bytes = ByteBuffer.wrap(list.toString().getBytes(StandardCharsets.UTF_8));
    while (bytes.hasRemaining()) {
      marker.channel().write(bytes);
    }
    // The directory is forced first, because the list of groups must not become durable before the
    // names of the snapshot files.
    Directories.force(directory);
    forceEntry(marker.moveTo(directory.resolve(LIST)));
  }

  /// Forces the directory that holds the given file, which makes the file's name and all other
  /// names in that directory durable.
  public static void forceEntry(Path file) throws IOException {
    Directories.force(file.toRealPath().resolveSibling("."));
  }

  /// Whether this snapshot is a directory with a file for each group, and not a single file.
  public boolean coversAllGroups() {
    return Files.isDirectory(path);
  }

  SnapshotFile of(String group) {
    return new SnapshotFile(coversAllGroups() ? file(path, group) : path, skipHashCheck, progress);
  }

  /// The result of [#check]. Both maps are by the name of the group.
  ///
  /// @param intact what the usable files contain, with `default` first
  /// @param unusable why the file of each other group cannot be restored
  public record Checked(
      SequencedMap<String, SnapshotFile.Status> intact, SequencedMap<String, String> unusable) {}

  /// Verifies the files of all groups.
  ///
  /// @throws UsageException if the file of `default` is missing, unreadable, damaged or not the
  ///   right snapshot
  public Checked check() {
    var checked = new Checked(new LinkedHashMap<>(), new LinkedHashMap<>());
    if (!coversAllGroups()) {
      checked.intact.put(GroupEntry.DEFAULT, of(GroupEntry.DEFAULT).check());
      return checked;
    }
    var sums = sums();
    var sumOfDefault = requireNonNull(sums.remove(GroupEntry.DEFAULT));
    checked.intact.put(GroupEntry.DEFAULT, check(GroupEntry.DEFAULT, sumOfDefault));
    sums.forEach((group, sum) -> {
      try {
        checked.intact.put(group, check(group, sum));
      } catch (UsageException e) {
        checked.unusable.put(group, String.valueOf(e.getMessage()));
      }
    });
    for (var group : checked.intact.firstEntry().getValue().summary().groups().groups()) {
      var file = file(path, group.name());
      if (!sums.containsKey(group.name()) && Files.exists(file)) {
        checked.unusable.put(group.name(), "%s has no checksum for %s".formatted(LIST, file));
      }
    }
    return checked;
  }

  private SnapshotFile.Status check(String group, String sum) {
    var status = of(group).check();
    if (status.isOfEtcd() || !status.sha256().equals(sum)) {
      throw new UsageException(
          "%s is not the snapshot of the group %s that was saved there: put back the right file, or save all groups again"
              .formatted(file(path, group), group));
    }
    return status;
  }

  private Map<String, String> sums() {
    var sums = new LinkedHashMap<String, String>();
    try (var text = new YamlUnicodeReader(Files.newInputStream(path.resolve(LIST)))) {
      for (var line : text.readAllLines()) {
        var words = line.strip().split("\\s+", 2);
        if (words.length == 2) {
          sums.put(words[1], words[0]);
        }
      }
    } catch (IOException e) {
      sums.clear();
    }
    if (!sums.containsKey(GroupEntry.DEFAULT)) {
      throw new UsageException(
          "%s is not a complete snapshot of all groups, because it has no valid %s: save all groups again. For a data directory of etcd, name its file member/snap/db"
              .formatted(path, LIST));
    }
    return sums;
  }

  /// The groups beside `default` that belong to this snapshot.
  ///
  /// @param found the content of the intact files
  GroupDirectory groups(SequencedMap<String, SnapshotFile.Status> found) {
    var known = found.firstEntry().getValue().summary().groups();
    // Only groups with a snapshot are kept, because a group may have been deleted after the
    // snapshot of `default` was taken, or its file may be unusable.
    var saved = known.groups().stream().filter(group -> found.containsKey(group.name())).toList();
    return saved.isEmpty()
        ? GroupDirectory.EMPTY.withLimits(Node.DEFAULT_GROUP, known.limitsOf(Node.DEFAULT_GROUP))
        : known.withEntries(saved);
  }
}
