package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.Frames;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.Mark;
import io.quorate.archive.format.MarkReader;
import io.quorate.archive.format.MomentId;
import io.quorate.archive.format.Position;
import io.quorate.archive.format.Stretch;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.state.snapshot.Protection;
import io.quorate.store.state.snapshot.SnapshotInstallation;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Replays one generation of an archive: loads its base backup, and then applies the entries of its
/// restore points (marks) in order.
public final class ArchiveReplay implements Closeable {
  /// Receives the events of the groups that the replay was asked for.
  interface Observer {
    Observer NONE = new Observer() {};

    /// Called when the replay opens a group, which is either loaded from the base backup or newly
    /// created.
    default void onOpened(ReplayedGroup group) {}

    /// Called once a group is listed under its name, so that clients could use it from this point
    /// of the log on. A group that is still being restored has no name yet.
    default void onNamed(ReplayedGroup group) {}

    default void afterEntry(ReplayedGroup group, Arrival arrival) {}

    default void onDeleted(ReplayedGroup group, Arrival arrival) {}
  }

  /// Describes the restore point (mark) with which a log entry reached the archive.
  ///
  /// @param before the time of the previous moment that can be restored
  /// @param pointBefore the position of that previous moment in the archived log
  record Arrival(long time, long before, LogPoint pointBefore, String file) {}

  /// A log entry that has been read from the archive, but not applied yet.
  ///
  /// @param revision the revision that the group had after it; 0 if it is unknown
  private record Waiting(Entry entry, long revision, Arrival arrival) {}

  /// What all replays of an archive need from their caller: temporary storage, and a receiver for
  /// progress and warnings.
  public record Ports(Workspace.Factory workspaces, Progress progress) {
    /// Warns if the retention policy has deleted the generation during a replay. The generation's
    /// missing files then look like damage, although they are not.
    ///
    /// @return whether the generation has expired
    boolean warnIfExpired(Catalog catalog, Generation generation) throws IOException {
      boolean hasExpired = catalog.hasExpired(generation);
      if (hasExpired) {
        progress.warn(
            "the retention has deleted generation %s meanwhile".formatted(generation.number()));
      }
      return hasExpired;
    }
  }

  private static final String EMPTY = "1";
  private static final String INSTALLED = "2";

  private final Ports ports;
  private final Generation generation;
  private final Selection selection;
  private final Observer observer;
  private final Workspace workspace;

  /// The replayed groups, by their numbers. A deleted group stays until it has [ended][Mark#ended].
  private final NavigableMap<Integer, ReplayedGroup> groups = new TreeMap<>();

  private final NavigableMap<Integer, Deque<Waiting>> waiting = new TreeMap<>();

  /// The directory of groups that [#groups] currently reflects.
  private GroupDirectory directory = GroupDirectory.EMPTY;

  private @Nullable MarkReader marks;

  /// The position of the replay in the archived log. It is that of the restore point (mark) that is
  /// being applied, or otherwise that of the last one applied.
  private LogPoint point;

  private long time;
  private long lagMillis;

  /// Whether the cluster demanded client certificates. The log does not record the flags of the
  /// nodes, so the value in the base holds for its whole generation.
  private boolean needsCertificate;

  ArchiveReplay(Ports ports, Generation generation, Selection selection, Observer observer)
      throws IOException {
    this.ports = ports;
    this.generation = generation;
    this.selection = selection;
    this.observer = observer;
    this.point = generation.first().point();
    this.time = generation.from();
    this.workspace = ports.workspaces.open();
  }

  // The methods below load the groups from the base.

  /// Loads the selected groups from the base. This is the first step of a replay.
  void installBase() throws IOException, DamagedFileException {
    try {
      directory = install(ClusterPlan.DEFAULT_GROUP, GroupEntry.DEFAULT, null).store().groups();
      for (var entry : directory.groups()) {
        if (selection.has(entry.number(), entry.name())) {
          install(entry.number(), entry.name(), entry.firstEra());
        }
      }
      requireBaseMeetsLog();
      groups.values().forEach(this::name);
      directory.restores().pending().values().forEach(begun -> begin(begun.group()));
    } catch (MalformedException e) {
      throw new DamagedFileException(generation.baseName(), e.getMessage());
    }
  }

  /// Fails if the base backup ends before the first entry of its generation's log. A base is always
  /// saved after its first log file has begun, so such a base must be an older one that was copied
  /// in its place. Without this check, the old base would be mistaken for the state of a later
  /// moment.
  private void requireBaseMeetsLog() throws IOException, DamagedFileException, MalformedException {
    try (var head = new MarkReader(generation.archive(), generation.files(), point.file(), point)) {
      var _ = head.next();
      for (var group : groups.values()) {
        long logged =
            head.positions().groups().getOrDefault(group.number(), Position.START).index();
        if (group.applied() < logged) {
          throw new MalformedException(
              "it is older than its log: it ends with entry %s of group %s, and the log begins after entry %s"
                  .formatted(group.applied(), group.name(), logged));
        }
      }
    }
  }

  private boolean isWanted(ReplayedGroup group) {
    return selection.has(group.number(), group.name());
  }

  private void name(ReplayedGroup group) {
    group.onNamed();
    if (isWanted(group)) {
      observer.onNamed(group);
    }
  }

  private ReplayedGroup install(int number, String name, @Nullable Era first)
      throws IOException, DamagedFileException, MalformedException {
    var part =
        generation
            .base()
            .partOf(name)
            .orElseThrow(() -> new MalformedException("it lacks the group " + name));
    var store = workspace.stores().open(number, EMPTY, DiskRoom.UNLIMITED);
    var installation = new SnapshotInstallation(store, INSTALLED);
    try (var frames =
        new Frames(generation.archive(), generation.baseName(), part.from(), part.end())) {
      while (frames.hasNext()) {
        installation.add(frames.next());
        ports.progress.onProgress(Progress.Step.BASE, frames.position(), generation.baseBytes());
      }
    }
    needsCertificate |= installation.finish().protection() == Protection.CERTIFICATE;
    return add(new ReplayedGroup(number, name, store, first, workspace.work()));
  }

  private ReplayedGroup add(ReplayedGroup group) {
    groups.put(group.number(), group);
    if (isWanted(group)) {
      observer.onOpened(group);
    }
    return group;
  }

  /// Opens an empty store for a group whose log begins after the base backup. The group was either
  /// created later, or was still being restored at the time of the base.
  private void begin(GroupEntry entry) {
    if (selection.has(entry.number(), entry.name())) {
      var store = workspace.stores().open(entry.number(), EMPTY, DiskRoom.UNLIMITED);
      add(
          new ReplayedGroup(
              entry.number(), entry.name(), store, entry.firstEra(), workspace.work()));
    }
  }

  // The methods below apply the archived log.

  /// Applies the archive's restore points (marks) up to a given point, or until a group has
  /// [ended][ReplayedGroup#endAt]. This method may be called only once.
  ///
  /// @param isDone is asked before each mark, and stops the replay if it returns true
  void advance(LogPoint until, BooleanSupplier isDone) throws IOException, DamagedFileException {
    long bytes =
        generation.files().values().stream()
            .filter(file -> file.head().number() <= until.file())
            .mapToLong(Stretch.File::length)
            .sum();
    var causes = new Causes(groups);
    var reader =
        new MarkReader(generation.archive(), generation.files(), generation.number(), until);
    marks = reader;
    boolean isBeforeBase = true;
    while (!hasEnded() && !isDone.getAsBoolean()) {
      long previous = reader.time();
      var mark = reader.next();
      var before = point;
      point = reader.point();
      if (mark == null) {
        return;
      }
      // A restore point that was written before the time of the base backup is given the time of
      // that base.
      isBeforeBase &= previous <= mark.time() && mark.time() < generation.from();
      var arrival = new Arrival(isBeforeBase ? time : mark.time(), time, before, reader.file());
      time = arrival.time;
      lagMillis = mark.lagMillis();
      try {
        apply(mark, arrival, causes);
      } catch (DamagedFileException e) {
        point = before;
        time = arrival.before;
        throw e;
      }
      ports.progress.onProgress(Progress.Step.LOG, reader.position(), bytes);
    }
  }

  private void apply(Mark mark, Arrival arrival, Causes causes) throws DamagedFileException {
    for (var chunk : mark.chunks()) {
      queue(chunk, arrival);
    }
    applyWaiting(causes);
    if (!mark.ended().isEmpty() && !hasEnded()) {
      mark.ended().forEach(this::drop);
      applyWaiting(causes);
    }
  }

  boolean hasEnded() {
    return !hasAllGroups() && groups.values().stream().anyMatch(ReplayedGroup::hasEnded);
  }

  private void queue(Mark.Chunk chunk, Arrival arrival) throws DamagedFileException {
    if (chunk.featureLevel() > FeatureLevel.UNDERSTOOD) {
      throw new ArchiveException(
          "%s has feature level %s, but this version supports only up to %s: use the version of the cluster"
              .formatted(arrival.file, chunk.featureLevel(), FeatureLevel.UNDERSTOOD));
    } else if (chunk.entries().isEmpty() || isLeftOut(chunk.group())) {
      return;
    }
    try {
      var queue = waiting.computeIfAbsent(chunk.group(), _ -> new ArrayDeque<>());
      for (var entry : Entry.LIST_CODEC.decode(chunk.entries())) {
        queue.add(
            new Waiting(
                entry, entry.index() == chunk.end().index() ? chunk.end().revision() : 0, arrival));
      }
    } catch (MalformedException e) {
      throw new DamagedFileException(arrival.file, e.getMessage());
    }
  }

  /// Whether the replay skips the group with this number, because the group is not selected or was
  /// deleted before the base backup.
  private boolean isLeftOut(int number) {
    return number <= directory.lastNumber() && !groups.containsKey(number);
  }

  private void drop(int number) {
    waiting.remove(number);
    var group = groups.remove(number);
    if (group != null) {
      group.store().delete();
    }
  }

  /// Applies the waiting entries whose [causes][Causes] are applied. An entry of one group may
  /// unblock an entry of another, so this repeats until no entry can be applied.
  private void applyWaiting(Causes causes) throws DamagedFileException {
    boolean hasMoved = true;
    while (hasMoved) {
      hasMoved = false;
      for (var each : waiting.entrySet()) {
        var group = groups.get(each.getKey());
        var queue = each.getValue();
        while (group != null
            && !queue.isEmpty()
            && !hasEnded()
            && applyIfAllowed(group, queue.getFirst(), causes)) {
          queue.removeFirst();
          hasMoved = true;
        }
      }
      waiting.entrySet().removeIf(each -> each.getValue().isEmpty() || isLeftOut(each.getKey()));
    }
  }

  /// Applies a group's next entry, if the entries that caused it have been applied.
  ///
  /// @return false if the entry has to wait
  private boolean applyIfAllowed(ReplayedGroup group, Waiting next, Causes causes)
      throws DamagedFileException {
    long index = next.entry.index();
    if (index > group.applied() + 1) {
      throw new DamagedFileException(
          next.arrival.file,
          "entry %s of group %s follows entry %s".formatted(index, group.name(), group.applied()));
    } else if (index > group.applied()) {
      if (!causes.allow(group, next.entry, hasAllGroups())) {
        return false;
      }
      group.apply(next.entry);
      afterEntry(group, next.arrival);
    }
    long revision = group.store().revision();
    if (index == group.applied()
        && next.revision != 0
        && revision != next.revision
        && !group.hasEnded()) {
      throw new DamagedFileException(
          next.arrival.file,
          "the replay of group %s has revision %s after entry %s, but the cluster had %s"
              .formatted(group.name(), revision, index, next.revision));
    }
    return true;
  }

  private void afterEntry(ReplayedGroup group, Arrival arrival) {
    if (isWanted(group)) {
      observer.afterEntry(group, arrival);
    }
    var now = group.store().groups();
    if (group.number() == ClusterPlan.DEFAULT_GROUP && !now.equals(directory)) {
      var before = directory;
      directory = now;
      now.withReplicas().stream()
          .filter(entry -> entry.number() > before.lastNumber())
          .forEach(this::begin);
      groups.values().stream()
          .filter(each -> before.exists(each.number()) && !now.exists(each.number()))
          .forEach(each -> observer.onDeleted(each, arrival));
      groups.values().stream()
          .filter(each -> !before.exists(each.number()) && now.exists(each.number()))
          .forEach(this::name);
    }
  }

  // The methods below describe the result of the replay.

  Protection protectionOf(ReplayedGroup group) {
    boolean needsLogin =
        requireNonNull(groups.get(ClusterPlan.DEFAULT_GROUP)).store().policy().isEnabled();
    return Protection.of(group.number() == ClusterPlan.DEFAULT_GROUP, needsLogin, needsCertificate);
  }

  /// The time of the last applied restore point, or the time of the base backup if no later one has
  /// been applied.
  public long time() {
    return time;
  }

  LogPoint point() {
    return point;
  }

  /// The id of the restorable moment at the replay's current position, [#point].
  MomentId id() {
    return idAt(point);
  }

  MomentId idAt(LogPoint other) {
    return generation.at(other);
  }

  /// The time of the last restore point that was read, even if the base backup is newer than that
  /// restore point.
  long markTime() {
    return marks == null || generation.log() == null ? time : marks.time();
  }

  /// Whether the base backup contains entries that come after the restore points applied so far.
  /// The replayed state then includes writes from after the replay's current position.
  boolean isBaseAhead() {
    var logged = requireNonNull(marks).positions().groups();
    return groups.values().stream()
        .anyMatch(each ->
            each.applied() > logged.getOrDefault(each.number(), Position.START).index()
                && (each.number() == ClusterPlan.DEFAULT_GROUP
                    || logged.containsKey(each.number())));
  }

  /// How far the archive lagged behind the cluster at the last applied restore point, as in
  /// [Mark#lagMillis].
  long lagMillis() {
    return lagMillis;
  }

  /// Returns the requested groups that the directory of groups lists by name at this point of the
  /// replay, in the order of their numbers. A group that has reached the wanted revision is
  /// included even if it is deleted, because its last entries may reach the archive together with
  /// its deletion, or after it.
  public List<ReplayedGroup> named() {
    return groups.values().stream()
        .filter(each -> (directory.exists(each.number()) || each.hasEnded()) && isWanted(each))
        .toList();
  }

  /// All replayed groups by their numbers, including deleted groups and groups that are being
  /// restored.
  Map<Integer, ReplayedGroup> all() {
    return Collections.unmodifiableMap(groups);
  }

  boolean hasAllGroups() {
    return selection.equals(Selection.ALL);
  }

  /// The highest group number that the cluster had assigned at this point of the replay.
  int lastGroup() {
    return directory.lastNumber();
  }

  /// The time that the state of a group corresponds to. It is earlier than [#time] if entries of
  /// the group still wait for their causes.
  public long timeOf(ReplayedGroup group) {
    var queue = waiting.get(group.number());
    return queue == null ? time : queue.getFirst().arrival.before;
  }

  @Override
  public void close() throws IOException {
    try (workspace) {
      if (marks != null) {
        marks.close();
      }
    }
  }
}
