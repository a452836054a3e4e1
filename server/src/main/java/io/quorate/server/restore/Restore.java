package io.quorate.server.restore;

import static java.util.Objects.requireNonNull;

import io.quorate.base.MalformedException;
import io.quorate.journal.DiskException;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.node.peers.Members;
import io.quorate.server.config.Membership;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.DirectoryLock;
import io.quorate.server.disk.FileDisk;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.server.disk.Ownership;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.state.snapshot.SnapshotReader.Restored;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the data directory for a member of a new cluster from a snapshot.
///
/// The data are built in a subdirectory, because the target may be a mount point or a link.
/// Complete files are moved up, the identity last, so that no node starts with partial data.
/// `docs/decisions/0004-a-restored-cluster-is-a-new-one.md` explains why members with other data
/// cannot take part.
///
/// @param config the configuration of the member
/// @param bump the number to add to the revisions; empty to continue at the revision floor, which
///   is derived from the clock
/// @param needsCertificates whether the member's first start must demand client certificates
public record Restore(ServerConfig config, OptionalLong bump, boolean needsCertificates) {
  private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

  private static final String JOURNAL = "journal";

  /// The subdirectory of a restore that is running, or was killed.
  public static final String BUILDING = "restoring";

  /// The marker file that says that the node was restored and so must have a store, although its
  /// journal may still be empty.
  public static final String RESTORED = "restored";

  /// The marker file that says that the restored data came from a cluster that was protected only
  /// by client certificates. The node's first start deletes it.
  public static final String NEEDS_CERTIFICATES = "needs-certificates";

  /// The names of the files and directories that a data directory may contain and still count as
  /// empty for a restore.
  private static final Set<String> REMAINS =
      Set.of(DirectoryLock.FILE, ServerConfig.WARM_UP_DIRECTORY, BUILDING, "lost+found");

  /// Creates the member's data directory from a snapshot.
  ///
  /// @param found the intact files that [ClusterSnapshot#check] has found
  /// @return what the new cluster contains, by the name of the group, with `default` first
  /// @throws UsageException if the restore is impossible; then no directory is created
  public SequencedMap<String, SnapshotFile.Status> from(
      ClusterSnapshot snapshot, SequencedMap<String, SnapshotFile.Status> found) {
    var members = config.cluster().members();
    var first = found.firstEntry().getValue();
    if (members.cluster() == first.summary().head().cluster()) {
      throw new UsageException(
          "the new cluster would have the same id as the old one, %x: use another --initial-cluster-token"
              .formatted(members.cluster()));
    }
    long self = members.named(config.name()).id();
    var place = config.dataDir().toAbsolutePath();
    try {
      boolean isThere = Files.exists(place, LinkOption.NOFOLLOW_LINKS);
      if (isThere) {
        place = place.toRealPath();
        requireFree(place);
      }
      var restored =
          make(place, isThere, building -> fill(building, snapshot, found, members, self));
      found.replaceAll((group, status) ->
          status.restoredIn(members.cluster(), requireNonNull(restored.get(group)).revisions()));
      return found;
    } catch (IOException e) {
      throw new UsageException("cannot write %s: %s".formatted(place, FileDisk.reason(e)));
    } catch (DiskException | EngineException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  private static void requireFree(Path place) throws IOException {
    try (var inside = Files.list(place)) {
      if (!inside.allMatch(path -> REMAINS.contains(path.getFileName().toString()))) {
        throw new UsageException(
            "the data directory %s is not empty: restore the snapshot into a new directory"
                .formatted(place));
      }
    }
  }

  /// Writes the restored stores into the directory in which a new data directory is built.
  private interface Filling {
    Map<String, Restored> fill(Path building) throws IOException;
  }

  /// Locks the data directory, builds the data in a subdirectory, and moves them into place.
  ///
  /// @param isThere whether the directory existed before and must remain if this fails
  private Map<String, Restored> make(Path place, boolean isThere, Filling filling)
      throws IOException {
    try (var _ = DirectoryLock.take(place)) {
      requireFree(place);
      var building = place.resolve(BUILDING);
      boolean whole = false;
      try {
        Directories.delete(config.warmUpDir()); // A killed warm-up may have left this directory.
        // This process has the lock, so an existing subdirectory is left from a restore that was
        // killed.
        Directories.delete(building);
        var restored = filling.fill(building);
        Ownership.copy(place, building);
        Ownership.copy(place, place.resolve(DirectoryLock.FILE));
        moveUp(building, place);
        if (!isThere) {
          Directories.force(requireNonNull(place.getParent()));
        }
        whole = true;
        return restored;
      } finally {
        Directories.delete(whole || isThere ? building : place);
      }
    }
  }

  /// Moves the finished files into the data directory. The journal moves first, because a node
  /// treats a journal without an identity as damaged, and so never starts with partial data.
  private static void moveUp(Path building, Path place) throws IOException {
    var names = new ArrayList<>(List.of(JOURNAL, GroupStores.STORE, Membership.FILE, RESTORED));
    Stream.of(GroupStores.GROUPS, NEEDS_CERTIFICATES)
        .filter(name -> Files.exists(building.resolve(name)))
        .forEach(names::add);
    names.add(Identity.FILE);
    for (var name : names) {
      Files.move(building.resolve(name), place.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      Directories.force(place);
    }
  }

  private Map<String, Restored> fill(
      Path building,
      ClusterSnapshot snapshot,
      SequencedMap<String, SnapshotFile.Status> found,
      Members members,
      long self)
      throws IOException {
    try (var disk = open(building)) {
      Identity.create(
          disk,
          self,
          members.cluster(),
          new SecureRandom(),
          new Journal.Options(config.storage().segmentBytes()));
      Membership.keep(disk, members);
    }
    try {
      var first = found.firstEntry().getValue();
      var stores = new GroupStores(members, self, bump, first.summary().zonesByName());
      var restored =
          first.isOfEtcd()
              ? stores.fillFromEtcd(building, snapshot.of(GroupEntry.DEFAULT), first)
              : stores.fill(
                  building,
                  (_, group, reader) -> snapshot.of(group).readInto(reader),
                  snapshot.groups(found));
      Files.createFile(building.resolve(RESTORED), OwnerOnly.FILE);
      if (needsCertificates) {
        Files.createFile(building.resolve(NEEDS_CERTIFICATES), OwnerOnly.FILE);
      }
      Directories.force(building);
      return restored;
    } catch (MalformedException e) {
      throw new IOException(e);
    }
  }

  /// Opens a data directory as a disk for a caller that has no event loop. Nothing waits for the
  /// disk's background work, and the next start of the node repeats that work.
  static FileDisk open(Path directory) {
    return new FileDisk(
        directory, _ -> {}, e -> LOG.warn("cannot prepare a journal file: {}", e.getMessage()));
  }
}
