package io.quorate.server.restore;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.node.Eraser;
import io.quorate.node.peers.FoundingGuard;
import io.quorate.node.peers.Members;
import io.quorate.node.peers.Retirement;
import io.quorate.replica.ports.WorkQueue;
import io.quorate.server.config.Membership;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.DirectoryLock;
import io.quorate.server.disk.FileDisk;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.services.groups.KvStores;
import io.quorate.services.recovery.MissingReplicaException;
import io.quorate.services.recovery.Survivor;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.state.snapshot.SnapshotReader.Restored;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.groups.GroupEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `--force-new-cluster`: restores a new cluster of one node from the node's own data.
///
/// The old data stay as they are until the new ones are complete. One rename then commits the
/// switch. If moving the new data into place is interrupted, the next start continues it.
public final class ForcedCluster {
  private static final Logger LOG = LoggerFactory.getLogger(ForcedCluster.class);

  /// The subdirectory with copies of the old stores, and with the unfinished new data.
  static final String BUILDING = "forcing";

  /// The subdirectory with the complete new data that are not in place yet.
  static final String COMPLETE = "forcing.done";

  /// The marker file that says that `--force-new-cluster` created this cluster.
  private static final String FORCED = "forced";

  /// The marker file that says that `--force-new-cluster` was applied, and that every start since
  /// then had that flag.
  private static final String SPENT = "forced.flag";

  /// The file with the ids that a node got when it joined the old cluster.
  private static final String JOIN = "join";

  private final ServerConfig config;
  private final Path place;
  private final Path building;
  private final Journal.Options journal;
  private final SecureRandom random = new SecureRandom();

  private ForcedCluster(ServerConfig config) {
    this.config = config;
    place = config.dataDir().toAbsolutePath();
    building = place.resolve(BUILDING);
    journal = new Journal.Options(config.storage().segmentBytes());
  }

  /// Applies `--force-new-cluster`. This runs before each start of a node, which must have data if
  /// the flag is set. It finishes an interrupted recovery, and does a new one if the flag is set
  /// and was not set at the last start.
  ///
  /// @throws UsageException if the node's data do not allow a recovery; they are unchanged then
  /// @throws DiskException if the disk fails, or another process uses the directory
  public static void prepare(ServerConfig config) {
    var forced = new ForcedCluster(config);
    try {
      forced.run();
    } catch (IOException | EngineException e) {
      throw new DiskException(
          "cannot force a new cluster in %s: %s; check the free space and the permissions there, then start the node again"
              .formatted(
                  forced.place, e instanceof IOException io ? FileDisk.reason(io) : e.getMessage()),
          e);
    }
  }

  /// Whether the node's cluster was created by `--force-new-cluster`, so that the other flags do
  /// not describe it.
  public static boolean isForced(Path dataDir) {
    return Files.exists(dataDir.resolve(FORCED));
  }

  private boolean has(String name) {
    return Files.exists(place.resolve(name));
  }

  private void run() throws IOException {
    if (has(BUILDING) || has(COMPLETE) || has(SPENT)) {
      finish();
    }
    if (!config.cluster().forceNewCluster()) {
      return;
    }
    if (has(SPENT)) {
      LOG.warn(
          "ignored --force-new-cluster, because it was already applied at an earlier start: remove"
              + " the flag. If the quorum is lost again, delete {} and start the node with the"
              + " flag",
          place.resolve(SPENT));
      return;
    }
    build();
    finish();
  }

  /// Moves the new cluster's data into place if they are complete, and deletes them if they are
  /// incomplete. This step can be repeated after a crash.
  private void finish() throws IOException {
    try (var _ = DirectoryLock.take(place)) {
      var complete = place.resolve(COMPLETE);
      if (Files.exists(complete)) {
        Files.deleteIfExists(place.resolve(JOIN));
        Files.deleteIfExists(place.resolve(Eraser.FILE.name()));
        Files.deleteIfExists(place.resolve(Restore.RESTORED));
        Files.deleteIfExists(place.resolve(FoundingGuard.FILE));
        Files.deleteIfExists(place.resolve(Retirement.RETIRED));
      }
      for (var name : toMove(complete)) {
        var next = complete.resolve(name);
        if (Files.isDirectory(next)) {
          Directories.delete(place.resolve(name));
        }
        Files.move(next, place.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        Directories.force(place);
        Directories.force(complete);
      }
      Directories.delete(complete);
      Directories.delete(building);
      if (!config.cluster().forceNewCluster()) {
        Files.deleteIfExists(place.resolve(SPENT));
      }
      Directories.force(place);
    }
  }

  /// The new files in the order in which they are moved. The identity comes first, so that no
  /// version of Quorate can start with the old identity on the rest of the old data.
  static List<String> toMove(Path complete) throws IOException {
    if (Files.notExists(complete)) {
      return List.of();
    }
    try (var files = Files.list(complete)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.equals(DirectoryLock.FILE))
          .sorted(Comparator.comparing(name -> !name.equals(Identity.FILE)))
          .toList();
    }
  }

  private void build() throws IOException {
    try (var disk = Restore.open(place)) {
      try {
        build(disk, requireNonNull(Identity.read(disk)));
      } finally {
        Directories.delete(building);
      }
    } catch (MissingReplicaException | DamageException | MalformedException e) {
      throw unusable(e);
    } catch (EngineException e) {
      throw e.isDamage() ? unusable(e) : e;
    }
  }

  private UsageException unusable(Exception why) {
    var advice =
        why instanceof MissingReplicaException
            ? ""
            : "put the files back if you have moved or replaced any, or else ";
    return new UsageException(
        "--force-new-cluster cannot use %s: %s; %suse another node, or restore a snapshot"
            .formatted(place, why.getMessage(), advice));
  }

  private void build(FileDisk disk, Identity old)
      throws IOException, DamageException, MalformedException, MissingReplicaException {
    var members = newMembers(disk, old);
    LOG.info("--force-new-cluster: building a new cluster from the data in {}", place);
    var copies = building.resolve("old");
    var next = building.resolve("new");
    Files.createDirectories(copies, OwnerOnly.DIRECTORY);
    for (var name : List.of(GroupStores.STORE, GroupStores.GROUPS)) {
      RocksEngines.copy(place.resolve(name), copies.resolve(name));
    }
    try (var engines = new RocksEngines(copies.resolve(GroupStores.STORE))) {
      var work = new WorkQueue();
      var stores =
          new KvStores(
              new StorePorts(engines, work, work),
              new GroupEngines(engines.in(copies.resolve(GroupStores.GROUPS))),
              config.storage().memory().store(),
              (_, _) -> {});
      var survivor = new Survivor(disk, old, journal, stores, work);
      var restored = fill(next, survivor, members);
      Files.move(next, place.resolve(COMPLETE), StandardCopyOption.ATOMIC_MOVE);
      Directories.force(place);
      report(old, members, survivor, restored);
    }
  }

  /// The members of the new cluster, which is this node alone. The ids are random, because ids
  /// derived from the flags could equal those of the old cluster.
  private Members newMembers(FileDisk disk, Identity old) {
    var stored = Membership.of(config, disk).members().nodes().get(old.node());
    var urls =
        stored == null || config.cluster().saysMembers()
            ? requireNonNull(config.cluster().nodes().get(config.name()))
            : stored.peerUrls();
    long id = random.nextLong(1, Long.MAX_VALUE);
    return new Members(
        random.nextLong(1, Long.MAX_VALUE),
        Map.of(id, new Members.Member(id, config.name(), urls)));
  }

  private Map<String, Restored> fill(Path next, Survivor survivor, Members members)
      throws IOException, DamageException, MalformedException {
    long self = members.nodes().keySet().iterator().next();
    var stores = new GroupStores(members, self, OptionalLong.empty(), Map.of());
    Map<String, Restored> restored;
    try (var disk = Restore.open(next)) {
      restored =
          stores.fill(
              next,
              (number, _, reader) -> {
                survivor.readInto(number, reader);
                return Bytes.utf8(members.cluster() + "/" + number);
              },
              survivor.others());
      var identity = Identity.create(disk, self, members.cluster(), random, journal);
      long origin = requireNonNull(restored.get(GroupEntry.DEFAULT)).origin();
      Survivor.found(disk, identity, journal, stores.firstEra(survivor.era()).withOrigin(origin));
      Membership.keep(disk, members);
      Retirement.remember(disk, survivor.otherNodes());
    }
    // The directory for the groups' stores is created even if there are no groups, so that it
    // replaces the old directory.
    Files.createDirectories(next.resolve(GroupStores.GROUPS), OwnerOnly.DIRECTORY);
    Files.createFile(next.resolve(FORCED), OwnerOnly.FILE);
    Files.createFile(next.resolve(SPENT), OwnerOnly.FILE);
    Directories.force(next);
    return restored;
  }

  private static void report(
      Identity old, Members members, Survivor survivor, Map<String, Restored> restored) {
    restored.forEach((group, state) ->
        LOG.info("recovered the group {} at revision {}", group, state.revisions().newest()));
    LOG.warn(
        "--force-new-cluster: this node is now the only member of the new cluster {}, which"
            + " replaces the cluster {}. Writes that had not reached this node are lost, even if"
            + " they were acknowledged. Writes that were not"
            + " acknowledged may have taken effect. Transactions across groups may be torn"
            + " (prepares committed: {}, dropped: {}). Sessions have ended."
            + " Keep the other old nodes stopped or run quorate member retire, and add nodes with"
            + " empty data directories by quorate member add",
        Long.toHexString(members.cluster()),
        Long.toHexString(old.cluster()),
        survivor.committedPrepares(),
        survivor.droppedPrepares());
  }
}
