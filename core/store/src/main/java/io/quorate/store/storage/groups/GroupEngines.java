package io.quorate.store.storage.groups;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The storage engines of a node's groups, except for `default`: see
/// [io.quorate.store.storage.groups].
///
/// This class is thread-safe to the same extent as an [Engine].
public final class GroupEngines {
  /// The limits for migrating a group from the shared engine to a separate engine of its own.
  ///
  /// @param largeBytes a group migrates once its entries reach this size, not counting value files
  /// @param stepBytes how much one step of a migration copies
  /// @param maxSeparate no migration begins on a node with this many separate engines, because all
  ///   engines share the memory for write buffers
  public record Limits(long largeBytes, int stepBytes, int maxSeparate) {
    public static final Limits DEFAULT = new Limits(64 << 20, 2 << 20, 8);

    /// Limits under which no group ever migrates to a separate engine. They are used for work on
    /// the data of a node that is not running.
    static final Limits NO_MIGRATION = new Limits(Long.MAX_VALUE, 0, 0);
  }

  /// The least size of deleted data for which the shared engine is defragmented. Smaller amounts
  /// are left to the engine's own compactions, because reclaiming them also rewrites data of other
  /// groups.
  static final long MIN_RECLAIMED_BYTES = 64 << 10;

  private static final String SHARED = "1";

  private final Engines engines;
  private final SeparateEngines separate;
  private @Nullable Engine engine;
  private boolean exists = true;

  private final DirtyFlag dirty = new DirtyFlag();

  /// The locations of the stores that are open.
  private final List<Location> inUse = Collections.synchronizedList(new ArrayList<>());

  /// Creates an instance that never migrates a group to a separate engine.
  public GroupEngines(Engines engines) {
    this(engines, Limits.NO_MIGRATION, _ -> {});
  }

  /// Creates an instance that migrates large groups to separate engines, according to `limits`.
  ///
  /// @param engines creates the shared engine at its first use. That engine stays open until the
  ///   owner of `engines` closes it, so it can reclaim space even after the last group is deleted
  /// @param log takes a line about a migration, on any thread
  public GroupEngines(Engines engines, Limits limits, Consumer<String> log) {
    this.engines = engines;
    this.separate = new SeparateEngines(engines, limits, log);
  }

  /// Returns a read-only view of the stored groups, which supports only [Engines#openToRead] and
  /// [Engines#list], and changes no file. The caller has to [#close] it before any other use of
  /// these engines.
  public GroupEngines toRead() {
    var reading = new GroupEngines(engines);
    var stored = engines.openToRead(SHARED);
    reading.exists = stored != null;
    reading.engine = stored == null ? new HeapEngines().open(SHARED) : stored;
    return reading;
  }

  /// Whether the shared engine exists. The result is false only if [#toRead] has found none.
  public boolean exists() {
    return exists;
  }

  /// The name of the database that holds the entries of a group's directory, for messages.
  public String databaseOf(int group, String directory) {
    var location = new Location(group, directory);
    var marker = shared().get(Family.META, location.marker());
    return "groups/" + (isSeparate(marker) ? location.separateName() : SHARED);
  }

  private static boolean isSeparate(@Nullable Bytes marker) {
    return marker != null && marker.equals(Location.SEPARATE);
  }

  /// Closes the shared engine.
  public void close() {
    shared().close();
  }

  /// The engines of one group.
  public Engines of(int group) {
    return of(group, DiskRoom.UNLIMITED);
  }

  /// Returns the engines of one group.
  ///
  /// @param disk the group's disk. A migration of the group waits until it has room
  public Engines of(int group, DiskRoom disk) {
    return new OfGroup(group, disk);
  }

  /// Deletes whatever is still stored of the groups whose numbers are at least `from` and less than
  /// `to`.
  public void deleteRemains(int from, int to) {
    var start = Location.prefixOf(from);
    var end = Location.prefixOf(to);
    if (!between(start, end).isEmpty() || shared().bytesOnDisk(start, end) >= MIN_RECLAIMED_BYTES) {
      remove(start, end);
    }
  }

  /// Deletes the remains of the groups with numbers from `from` to `to` (exclusive), and then
  /// removes their dead entries from the files of the shared engine.
  ///
  /// @param done receives false if the erasure fails, or if a reader still keeps one of their
  ///   stores open
  public void erase(int from, int to, Consumer<Boolean> done) {
    var start = Location.prefixOf(from);
    var end = Location.prefixOf(to);
    if (List.copyOf(inUse).stream().anyMatch(each -> each.group() >= from && each.group() < to)) {
      done.accept(false);
      return;
    }
    deleteRemains(from, to);
    shared().erase(start, end, failure -> done.accept(failure.isEmpty()));
  }

  /// Returns the stored directories whose key prefixes lie between `from` and `to`.
  private List<Location> between(Bytes from, Bytes to) {
    var all = new ArrayList<Location>();
    try (var markers =
        shared().cursor(Family.META, Location.MARKERS.concat(from), Location.MARKERS.concat(to))) {
      for (; markers.isValid(); markers.next()) {
        all.add(Location.ofMarker(markers.key()));
      }
    }
    return all;
  }

  /// Removes the directories in a range of prefixes. Their markers are removed last, so that a
  /// start after a crash still finds what is left to remove.
  private void remove(Bytes from, Bytes to) {
    var shared = shared();
    long bytes = shared.bytesOnDisk(from, to);
    for (var family : Family.values()) {
      shared.removeRange(family, from, to);
    }
    var withEngines = between(from, to).stream().filter(separate::exists).toList();
    withEngines.forEach(location -> partAt(location).mark(Bytes.EMPTY));
    var files = PartFolder.between(shared.folder(), from, to);
    if (!files.isEmpty() || !withEngines.isEmpty()) {
      // The removal is made durable first, because a crash must not bring back keys or directory
      // markers whose files are deleted.
      shared.sync();
      files.forEach(shared.folder()::delete);
      withEngines.forEach(separate::delete);
    }
    shared.removeRange(Family.META, Location.MARKERS.concat(from), Location.MARKERS.concat(to));
    dirty.set();
    if (bytes >= MIN_RECLAIMED_BYTES) {
      shared.defragment(from, to, _ -> {});
    }
  }

  private synchronized Engine shared() {
    if (engine == null) {
      engine = engines.open(SHARED);
    }
    return engine;
  }

  private Part partAt(Location location) {
    return new Part(shared(), dirty, location);
  }

  private final class OfGroup implements Engines {
    private final int group;
    private final DiskRoom disk;

    OfGroup(int group, DiskRoom disk) {
      this.group = group;
      this.disk = disk;
    }

    @Override
    public Engine open(String directory) {
      var location = new Location(group, directory);
      var part = partAt(location);
      var marker = shared().get(Family.META, location.marker());
      if (isSeparate(marker)) {
        var entries = separate.open(location, Engines::open);
        return new GroupEngine(location, part, entries, separate, disk, inUse);
      } else if (marker != null && separate.exists(location)) {
        separate.delete(location); // a crash has interrupted the migration to this separate engine
      }
      return new GroupEngine(location, part, part, separate, disk, inUse);
    }

    @Override
    public @Nullable Engine openToRead(String directory) {
      var location = new Location(group, directory);
      var part = partAt(location);
      var marker = shared().get(Family.META, location.marker());
      if (isSeparate(marker)) {
        var entries = separate.open(location, Engines::openToRead);
        return new GroupEngine(location, part, entries, separate, disk, inUse);
      }
      return marker == null ? null : part;
    }

    @Override
    public void delete(String directory) {
      var prefix = new Location(group, directory).prefix();
      remove(prefix, PartView.after(prefix));
    }

    @Override
    public Folder replaceFiles(String directory) {
      var location = new Location(group, directory);
      var part = partAt(location);
      part.mark(Location.SEPARATE);
      GroupEngine.vacate(part);
      return separate.replaceFiles(location);
    }

    @Override
    public boolean admitsKey(int length, BiPredicate<String, Bytes> isOwn) {
      return engines.admitsKey(
          length,
          (directory, start) ->
              directory.equals(SHARED)
                  ? start.equals(Location.prefixOf(group))
                  : directory.startsWith(new Location(group, "").separateName()));
    }

    @Override
    public List<String> list() {
      var from = Location.prefixOf(group);
      return between(from, PartView.after(from)).stream().map(Location::directory).toList();
    }
  }
}
