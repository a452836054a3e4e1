package io.quorate.archive.replay;

import org.jspecify.annotations.Nullable;

/// The groups that a replay is asked for. It always replays `default` too, for its directory.
///
/// @param name the name of the requested group, or null for any name
/// @param number the number of the requested group, or 0 for any number

record Selection(@Nullable String name, int number) {
  static final Selection ALL = new Selection(null, 0);

  boolean has(int groupNumber, String groupName) {
    return (name == null || name.equals(groupName)) && (number == 0 || number == groupNumber);
  }
}
