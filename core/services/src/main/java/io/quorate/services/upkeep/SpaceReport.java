package io.quorate.services.upkeep;

import io.quorate.node.DiskStates;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.storage.DeleteWait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Tells the operator what waits for disk space or for an image, why, and what to do. The log gets
/// a line when a wait begins and when it ends. The node's status shows the current waits.
public final class SpaceReport {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  /// A message names at most this many groups.
  private static final int MAX_NAMES = 5;

  private final Node<?> node;
  private final GroupRegistry groups;
  private final Consumer<String> info;

  /// The latest reported event of each image (snapshot transfer) that is arriving at this node or
  /// has to wait, by the number of its group.
  private final Map<Integer, ImageEvent> images = new TreeMap<>();

  /// The revisions of the deletes whose wait has been logged, by the number of their group.
  private final Map<Integer, Long> loggedDeletes = new TreeMap<>();

  private List<String> loggedStopped = List.of();
  private List<String> loggedRefusing = List.of();

  /// Creates the report of this node's waits for disk space and images.
  ///
  /// @param info takes log lines about normal operation
  public SpaceReport(Node<?> node, GroupRegistry groups, Consumer<String> info) {
    this.node = node;
    this.groups = groups;
    this.info = info;
    node.table().onImage(this::onImage);
  }

  /// Schedules the periodic check that logs new and ended waits.
  ///
  /// @param tasks the tasks of the group `default`
  public void addTo(GroupTasks tasks) {
    tasks.every(INTERVAL_NANOS, () -> true, this::logChanges);
  }

  /// Returns the warnings about the present waits for disk space or for an image. If many replicas
  /// wait, only the first ones are described, and the others are counted.
  public List<String> warnings() {
    var lines = new ArrayList<String>();
    var disks = node.diskStates();
    if (disks.hasFullDisks()) {
      lines.add(disks.describeAllFull());
    }
    var stopped = stopped();
    if (!stopped.isEmpty()) {
      lines.add(describeStopped(stopped));
    }
    var refusing = refusing();
    if (!refusing.isEmpty()) {
      lines.add(describeRefusing(refusing));
    }
    var ofGroups = new ArrayList<String>();
    for (var group : groups.all()) {
      if (group.quota().refusesDeletes()) {
        ofGroups.add(GroupEntry.logLine(group.name(), group.quota().describeRefusedDeletes()));
      }
      waitOf(group).ifPresent(wait -> ofGroups.add(describe(group, wait)));
    }
    forgetClosedGroups();
    images.forEach((number, event) -> ofGroups.add(describe(number, event)));
    ofGroups.stream().limit(MAX_NAMES).forEach(lines::add);
    if (ofGroups.size() > MAX_NAMES) {
      lines.add(
          "%s more replicas wait for space or for a snapshot transfer: see the log of the node"
              .formatted(ofGroups.size() - MAX_NAMES));
    }
    return lines;
  }

  private void forgetClosedGroups() {
    images.keySet().removeIf(number -> node.table().get(number) == null);
    loggedDeletes.keySet().removeIf(number -> node.table().get(number) == null);
  }

  private void logChanges() {
    forgetClosedGroups();
    var stopped = stopped();
    if (!stopped.equals(loggedStopped)) {
      logChange(
          stopped.isEmpty(), "all replicas on this node follow again", describeStopped(stopped));
      loggedStopped = stopped;
    }
    var refusing = refusing();
    if (!refusing.equals(loggedRefusing)) {
      logChange(
          refusing.isEmpty(),
          "no group refuses puts because of a full disk any more",
          describeRefusing(refusing));
      loggedRefusing = refusing;
    }
    groups.all().forEach(this::logDelete);
  }

  private void logChange(boolean isOver, String ended, String present) {
    if (isOver) {
      info.accept(ended);
    } else {
      node.log(present);
    }
  }

  // The methods below describe the groups that full disks affect.

  private List<String> stopped() {
    return namesOf(group -> !group.group().replica().isFollowing());
  }

  private List<String> refusing() {
    return namesOf(group -> !node.fullDisks().allowGrowth(group.group()));
  }

  private List<String> namesOf(Predicate<ServedGroup> test) {
    return groups.all().stream().filter(test).map(ServedGroup::name).toList();
  }

  private static String describeStopped(List<String> names) {
    return "this node has stopped following %s, because its disk is full. The other voters take the writes"
        .formatted(list(names));
  }

  private static String describeRefusing(List<String> names) {
    return "puts to %s are refused, because too few voters are up, in step and have room on their disks. Reads, deletes and compactions work"
        .formatted(list(names));
  }

  static String list(List<String> names) {
    var first = String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)));
    int more = names.size() - MAX_NAMES;
    return (names.size() == 1 ? "the group " : "the groups ")
        + (more > 0 ? "%s and %s more".formatted(first, more) : first);
  }

  // The methods below report deletes that wait for disk space.

  /// Returns the wait of a group's delete for disk space, if there is one. The wait is left out if
  /// the delete's revision is compacted already, because `DeleteCompactor` ends such a wait.
  private static Optional<DeleteWait> waitOf(ServedGroup group) {
    var store = group.store();

    return store.disk().waitingDelete().filter(wait -> wait.revision() > store.compacted());
  }

  private void logDelete(ServedGroup group) {
    var wait = waitOf(group).orElse(null);
    var logged = loggedDeletes.get(group.number());
    if (wait != null && (logged == null || logged != wait.revision())) {
      loggedDeletes.put(group.number(), wait.revision());
      node.log(describe(group, wait));
    } else if (logged != null && !group.store().disk().hasPendingDeletes()) {
      loggedDeletes.remove(group.number());
      info.accept(
          GroupEntry.logLine(group.name(), "the delete that has waited for space is complete"));
    }
  }

  private static String describe(ServedGroup group, DeleteWait wait) {
    return GroupEntry.logLine(
        group.name(),
        ("the delete at revision %s has taken effect, but frees no space yet. The disk of this node"
             + " lacks at least %s for its history: run quorate compact %s%s, or enlarge the disk")
            .formatted(
                wait.revision(),
                DiskStates.inMebibytes(wait.missingBytes()),
                Math.max(wait.revision(), group.store().compacted() + 1),
                GroupEntry.option(group.name())));
  }

  // The methods below report the images that arrive at this node, or wait for disk space.

  private void onImage(int number, ImageEvent event) {
    var before =
        event instanceof ImageEvent.Begun || event instanceof ImageEvent.NoRoom
            ? images.put(number, event)
            : images.remove(number);
    if (!(event instanceof ImageEvent.NoRoom)) {
      info.accept(describe(number, event));
    } else if (!(before instanceof ImageEvent.NoRoom)) {
      node.log(describe(number, event));
    }
  }

  static String nameOf(int number, GroupRegistry groups) {
    var name = number == Node.DEFAULT_GROUP ? GroupEntry.DEFAULT : groups.nameOf(number);
    return name.isEmpty() ? "number " + number : name;
  }

  private String describe(int number, ImageEvent event) {
    var text =
        switch (event) {
          case ImageEvent.Begun(var from, long bytes, var need) ->
              "this node is receiving a snapshot%s from %s, because %s"
                  .formatted(
                      bytes == 0 ? "" : " of about " + imageSize(bytes),
                      node.members().label(from.node()),
                      describe(need));
          case ImageEvent.Installed(long bytes, long nanos) ->
              "this node has installed a snapshot of %s in %s ms"
                  .formatted(imageSize(bytes), nanos / 1_000_000);
          case ImageEvent.Dropped(var why) ->
              "this node has abandoned a snapshot transfer, and asks again if it still needs one: "
                  + why;
          case ImageEvent.NotNeeded _ ->
              "this node no longer waits for disk space for a snapshot transfer";
          case ImageEvent.NoRoom(long bytes, long missingBytes, boolean fitsAlone) ->
              "the disk has no room for a copy of %s, so a replica cannot catch up or move here. %s"
                  .formatted(imageSize(bytes), remedy(number, missingBytes, fitsAlone));
        };
    return GroupEntry.logLine(nameOf(number, groups), text);
  }

  /// Formats the size of a snapshot, rounded up.
  static String imageSize(long bytes) {
    return bytes < 1 << 20 ? Math.ceilDiv(bytes, 1 << 10) + " KiB" : DiskStates.inMebibytes(bytes);
  }

  private static String describe(ImageEvent.Need need) {
    return switch (need) {
      case EMPTY -> "its replica is new";
      case ENTRIES_GONE -> "it lacks entries that are no longer in the journal";
      case DISK_FULL -> "its disk has no room for the entries that it lacks";
    };
  }

  private String remedy(int number, long missingBytes, boolean fitsAlone) {
    var enlarge = "give the disk %s more".formatted(DiskStates.inMebibytes(missingBytes));
    if (!fitsAlone) {
      return "Delete keys and compact, or " + enlarge;
    } else if (number != Node.DEFAULT_GROUP) {
      return "The replica will leave its group and join again empty, while the others have a"
          + " quorum";
    }
    return ("The copy would fit without the old one: stop this node, start it with an empty data"
            + " directory, and run quorate member replace %s. Or %s")
        .formatted(node.members().label(node.id()), enlarge);
  }
}
