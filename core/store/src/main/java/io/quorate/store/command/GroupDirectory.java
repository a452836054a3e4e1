package io.quorate.store.command;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.store.auth.Permission;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The groups of the cluster beside `default`, which holds this directory.
///
/// @param lastNumber the highest number that a group has ever had
/// @param groups by number
public record GroupDirectory(int lastNumber, List<GroupEntry> groups) {
  /// `default` has number 1.
  public static final GroupDirectory EMPTY = new GroupDirectory(1, List.of());

  public GroupDirectory {
    groups = List.copyOf(groups);
  }

  public @Nullable GroupEntry named(String name) {
    for (var group : groups) {
      if (group.name().equals(name)) {
        return group;
      }
    }
    return null;
  }

  /// Adds a group with the next number.
  public GroupDirectory with(GroupEntry added) {
    var all = new ArrayList<>(groups);
    all.add(new GroupEntry(lastNumber + 1, added.name(), added.firstEra()));
    return new GroupDirectory(lastNumber + 1, all);
  }

  public GroupDirectory without(GroupEntry removed) {
    return new GroupDirectory(
        lastNumber, groups.stream().filter(group -> !group.equals(removed)).toList());
  }

  public static final Codec<GroupDirectory> CODEC =
      Codec.of(
          (directory, out) -> {
            out.varint(directory.lastNumber);
            out.list(directory.groups, GroupEntry.CODEC::write);
          },
          in -> {
            long lastNumber = in.count();
            var groups = in.list(1, GroupEntry.CODEC::read);
            if (lastNumber > Integer.MAX_VALUE) {
              throw new MalformedException("group number " + lastNumber);
            }
            return new GroupDirectory((int) lastNumber, groups);
          });

  /// Whether a group exists, which `default` always does.
  public boolean exists(int number) {
    return number == Permission.DEFAULT_GROUP
        || groups.stream().anyMatch(each -> each.number() == number);
  }
}
