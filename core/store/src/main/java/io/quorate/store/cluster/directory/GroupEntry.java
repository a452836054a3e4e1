package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import java.util.regex.Pattern;

/// A group of the cluster in the directory of groups, which the group `default` holds.
///
/// @param number identifies the group in journals and messages, and is never used again; 0 in the
///   request of [GroupChanges#CREATE]
/// @param firstEra the members and the protocol with which the group begins
public record GroupEntry(int number, String name, Era firstEra) {
  /// The name of the group that every cluster has.
  public static final String DEFAULT = "default";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /// The option that selects a group in `quorate` commands, such as ` --group orders`; empty for
  /// `default`. Messages that suggest a command include it.
  public static String option(String name) {
    return name.equals(DEFAULT) ? "" : " --group " + name;
  }

  /// Formats a log message about a group. The message names the group, unless the group is
  /// `default`.
  public static String logLine(String name, String text) {
    return name.equals(DEFAULT) ? text : "group %s: %s".formatted(name, text);
  }

  public static final Codec<GroupEntry> CODEC =
      Codec.of(
          (entry, out) -> {
            out.varint(entry.number);
            out.string(entry.name);
            Era.CODEC.write(entry.firstEra, out);
          },
          in -> {
            long number = in.count();
            if (number > Integer.MAX_VALUE) {
              throw new MalformedException("group number " + number);
            }
            return new GroupEntry((int) number, in.string(), Era.CODEC.read(in));
          });
}
