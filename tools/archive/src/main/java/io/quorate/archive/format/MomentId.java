package io.quorate.archive.format;

import java.util.Optional;
import java.util.regex.Pattern;

/// Identifies a state that can be restored, without relying on a group's name or on a clock. The
/// state is the result of replaying the archived log on a base backup, up to a [LogPoint].
///
/// @param base the number of that base
/// @param group the number of one group; 0 for all groups
/// @param revision the revision at which that group is restored, and which it has reached by the
///   point; 0 for all groups

public record MomentId(ArchiveId archive, long base, LogPoint point, int group, long revision) {
  private static final Pattern TEXT =
      Pattern.compile(
          "("
              + ArchiveId.FORM
              + "):(\\d{1,10})\\.(\\d{1,10})\\.(\\d{1,9})(?::([1-9]\\d{0,8})r([1-9]\\d{0,17}))?");

  /// Parses the id of a moment, or returns nothing if the text is not a valid id.
  public static Optional<MomentId> parse(String text) {
    var parts = TEXT.matcher(text);
    if (!parts.matches() || Long.parseLong(parts.group(2)) > Long.parseLong(parts.group(3))) {
      return Optional.empty();
    }
    var point = new LogPoint(Long.parseLong(parts.group(3)), Integer.parseInt(parts.group(4)));
    var id =
        new MomentId(ArchiveId.parse(parts.group(1)), Long.parseLong(parts.group(2)), point, 0, 0);
    return Optional.of(
        parts.group(5) == null
            ? id
            : id.ofGroup(Integer.parseInt(parts.group(5)), Long.parseLong(parts.group(6))));
  }

  public MomentId ofGroup(int number, long lastRevision) {
    return new MomentId(archive, base, point, number, lastRevision);
  }

  public boolean hasAllGroups() {
    return revision == 0;
  }

  /// Formats the id, such as `614c8ce891af7455-3fa9c2:1442.1500.18`. An id for a single group has a
  /// suffix such as `:3r8341`.
  @Override
  public String toString() {
    var ofAll = "%s:%s.%s.%s".formatted(archive, base, point.file(), point.marks());
    return hasAllGroups() ? ofAll : "%s:%sr%s".formatted(ofAll, group, revision);
  }
}
