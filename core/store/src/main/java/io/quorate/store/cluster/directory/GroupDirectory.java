package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.User;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The groups of the cluster other than `default`, which holds this directory.
///
/// @param lastNumber the highest number that a group has ever had
/// @param groups the groups that have a name, ordered by number
/// @param limits by number, for the groups that have limits of their own. `default` may have some
public record GroupDirectory(
    int lastNumber,
    List<GroupEntry> groups,
    SortedMap<Integer, GroupLimits> limits,
    Restores restores)
    implements CommandAuthorizer.Groups {
  /// The directory of a cluster that has no group besides `default`. Its last number is 1, the
  /// number of `default`.
  public static final GroupDirectory EMPTY = new GroupDirectory(1, List.of());

  public GroupDirectory {
    groups = List.copyOf(groups);
    limits = Collections.unmodifiableSortedMap(new TreeMap<>(limits));
  }

  public GroupDirectory(int lastNumber, List<GroupEntry> groups) {
    this(lastNumber, groups, new TreeMap<>(), Restores.NONE);
  }

  /// All groups that have replicas, also those that are being restored.
  public List<GroupEntry> withReplicas() {
    var all = new ArrayList<>(groups);
    restores.pending().values().forEach(begun -> all.add(begun.group()));
    return all;
  }

  /// The group with this number, even if it is being restored; null if there is none, and for
  /// `default`.
  public @Nullable GroupEntry withReplicas(int number) {
    var begun = restores.pending().get(number);
    return begun == null ? numbered(number) : begun.group();
  }

  /// The group with this number; null if there is none, if it is being restored, and for `default`.
  public @Nullable GroupEntry numbered(int number) {
    for (var group : groups) {
      if (group.number() == number) {
        return group;
      }
    }
    return null;
  }

  /// The name of a group; null if it does not exist.
  public @Nullable String nameOf(int number) {
    var entry = numbered(number);
    return entry != null
        ? entry.name()
        : number == Permission.DEFAULT_GROUP ? GroupEntry.DEFAULT : null;
  }

  /// The number of a group; empty if it does not exist.
  @Override
  public OptionalInt numberOf(String name) {
    if (name.equals(GroupEntry.DEFAULT)) {
      return OptionalInt.of(Permission.DEFAULT_GROUP);
    }
    var entry = named(name);
    return entry == null ? OptionalInt.empty() : OptionalInt.of(entry.number());
  }

  /// Resolves a group name in a user's call. A user may have a [home group][User#home], in which
  /// case the name `default` stands for that group.
  ///
  /// @param home as in [User#home]
  /// @return the name of the group; empty if the name stands for a home group that the user has
  ///   lost
  public String resolve(String name, int home) {
    return meansHome(name, home) ? Objects.requireNonNullElse(nameOf(home), "") : name;
  }

  /// Whether a group name in a user's call stands for the user's home group.
  ///
  /// @param home as in [User#home]
  public static boolean meansHome(String name, int home) {
    return home != User.NO_HOME && name.equals(GroupEntry.DEFAULT);
  }

  public GroupLimits limitsOf(int number) {
    return limits.getOrDefault(number, GroupLimits.OF_NODE);
  }

  /// Returns the number of voters that a group asks for ([GroupLimits#voters]), even if the group
  /// is being restored.
  public int replicasOf(int number) {
    return limitsAlsoWhileRestored(number).voters();
  }

  /// The zoning of a group, even if it is being restored.
  public Zoning zoningOf(int number) {
    return limitsAlsoWhileRestored(number).zoning();
  }

  private GroupLimits limitsAlsoWhileRestored(int number) {
    var begun = restores.pending().get(number);
    return begun == null ? limitsOf(number) : begun.setup().appliedTo(GroupLimits.OF_NODE);
  }

  /// Whether any group asks for its own number of replicas.
  public boolean asksForPlacement() {
    return limits.values().stream().anyMatch(each -> each.voters() > 0)
        || restores.pending().keySet().stream().anyMatch(number -> replicasOf(number) > 0);
  }

  public GroupDirectory withLimits(int number, GroupLimits numbered) {
    var all = new TreeMap<>(limits);
    all.put(number, numbered);
    all.values().removeIf(GroupLimits.OF_NODE::equals);
    return new GroupDirectory(lastNumber, groups, all, restores);
  }

  /// Returns the directory for a new cluster that has only `default` and the given groups. The
  /// groups that remain keep their limits.
  public GroupDirectory withEntries(List<GroupEntry> entries) {
    return withEntries(entries, Restores.NONE);
  }

  private GroupDirectory withEntries(List<GroupEntry> entries, Restores itsRestores) {
    var numbers = new TreeSet<>(List.of(Permission.DEFAULT_GROUP));
    entries.forEach(entry -> numbers.add(entry.number()));
    var kept = new TreeMap<>(limits);
    kept.keySet().retainAll(numbers);
    return new GroupDirectory(lastNumber, entries, kept, itsRestores);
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
    return new GroupDirectory(lastNumber + 1, all, limits, restores);
  }

  /// Adds a group that is being restored. It gets the next number, but does not get its name yet.
  public GroupDirectory withPending(RestoreStep.Begin asked) {
    var entry = new GroupEntry(lastNumber + 1, asked.group().name(), asked.group().firstEra());
    var begun =
        new RestoreStep.Begin(
            entry, asked.setup(), asked.replaces(), asked.recovered(), asked.tenant());
    return new GroupDirectory(lastNumber + 1, groups, limits, restores.withPending(begun));
  }

  /// Returns a directory in which a group that was being restored has its name.
  ///
  /// @param erasBefore see [Restores#earlierEras]
  public GroupDirectory withRestored(GroupEntry restored, int erasBefore) {
    var all = new ArrayList<>(groups);
    all.add(restored);
    all.sort(Comparator.comparingInt(GroupEntry::number));
    return withEntries(all, restores.withFinished(restored.number(), erasBefore));
  }

  public GroupDirectory without(GroupEntry removed) {
    return withEntries(
        groups.stream().filter(group -> !group.equals(removed)).toList(),
        restores.without(removed.number()));
  }

  /// The codec of the directory. The encoding of a directory with limits or restores begins with 0,
  /// which is no group's number. That encoding needs [FeatureLevel#HOMES].
  public static final Codec<GroupDirectory> CODEC =
      Codec.of(
          (directory, out) -> {
            if (!directory.limits.isEmpty() || !directory.restores.equals(Restores.NONE)) {
              out.varint(0);
              out.list(
                  directory.limits.entrySet(),
                  (numbered, to) -> {
                    to.u32(numbered.getKey());
                    GroupLimits.CODEC.write(numbered.getValue(), to);
                  });
              Restores.CODEC.write(directory.restores, out);
            }
            out.varint(directory.lastNumber);
            out.list(directory.groups, GroupEntry.CODEC::write);
          },
          in -> {
            var limits = new TreeMap<Integer, GroupLimits>();
            var restores = Restores.NONE;
            long lastNumber = in.count();
            if (lastNumber == 0) {
              for (int left = in.size(Integer.BYTES); left > 0; left--) {
                limits.put(in.u32(), GroupLimits.CODEC.read(in));
              }
              restores = Restores.CODEC.read(in);
              lastNumber = in.count();
            }
            var groups = in.list(1, GroupEntry.CODEC::read);
            if (lastNumber > Integer.MAX_VALUE) {
              throw new MalformedException("group number " + lastNumber);
            }
            return new GroupDirectory((int) lastNumber, groups, limits, restores);
          });

  /// Whether a group exists. The group `default` always exists.
  @Override
  public boolean exists(int number) {
    return nameOf(number) != null;
  }
}
