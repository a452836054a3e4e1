package io.quorate.server.restore.zookeeper;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.config.UsageException;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.StoreExport;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.zookeeper.TreeKeys;
import io.quorate.store.zookeeper.TreeRead;
import io.quorate.store.zookeeper.Znode;
import io.quorate.store.zookeeper.ZnodePaths;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/// Converts a snapshot of a tree to one of ZooKeeper. It holds all znodes in memory.
public final class ZooKeeperExport {
  /// ZooKeeper's default for `jute.maxbuffer`, less the other fields of a reply.
  private static final int MAX_READABLE_BYTES =
      TreeRead.USUAL_CLIENT_BYTES - TreeRead.DATA_REPLY_OVERHEAD;

  private static final Bytes AFTER_ALL_PATHS = requireNonNull(ZnodePaths.ROOT.endOfPrefix());

  /// Describes the complete file.
  ///
  /// @param zxid the zxid with which ZooKeeper starts
  /// @param sha256 the SHA-256 of the whole file
  /// @param ephemerals the number of znodes that are left out
  /// @param withTtl the paths of the znodes that have a TTL
  /// @param warnings sentences for the operator
  public record Result(
      long zxid,
      String sha256,
      int znodes,
      long ephemerals,
      List<String> withTtl,
      List<String> warnings) {
    /// Returns the path that the exported file must have in a ZooKeeper's data directory. ZooKeeper
    /// takes the zxid from the file's name.
    public Path fileIn(Path dataDirectory) {
      return dataDirectory
          .resolve(ZooKeeperData.SUBDIRECTORY)
          .resolve("snapshot." + Long.toHexString(zxid));
    }
  }

  private final TreeMap<Bytes, Bytes> keys = new TreeMap<>();
  private final StoreExport source = new StoreExport(new NewestValues());

  /// Takes the next bytes of Quorate's snapshot. The caller verifies its SHA-256.
  ///
  /// @throws UsageException if the group is not a tree
  public void add(Bytes chunk) throws MalformedException {
    source.add(chunk);
  }

  /// Writes the file, and leaves the stream open.
  ///
  /// @throws MalformedException if Quorate's snapshot is incomplete
  /// @throws UsageException if the group is not a tree
  public Result finish(OutputStream file) throws IOException, MalformedException {
    long zxid = zxidAfter(source.revisions().newest());
    var tree = tree();
    var digest = SnapshotFormat.digest();
    SnapshotWriter.write(tree, new DigestOutputStream(file, digest));
    var sha256 = HexFormat.of().formatHex(digest.digest());
    var withTtl =
        tree.paths(znode -> znode.lifetime().kind() == Znode.Kind.WITH_TTL).stream()
            .map(Bytes::toUtf8)
            .toList();
    return new Result(zxid, sha256, tree.size(), tree.ephemerals(), withTtl, warnings(tree));
  }

  /// The zxid for the exported snapshot: the beginning of an epoch, with a whole epoch left out
  /// before it. It is that high because ZooKeeper refuses a client that has seen a higher zxid than
  /// its own, and the tree may take more writes after the export.
  private static long zxidAfter(long revision) {
    return ((revision >> Integer.SIZE) + 2) << Integer.SIZE;
  }

  private MemoryTree tree() throws MalformedException {
    requireTree();
    var tree = new MemoryTree();
    for (var each : keys.subMap(ZnodePaths.ROOT, AFTER_ALL_PATHS).entrySet()) {
      var stat = keys.get(TreeKeys.stat(each.getKey()));
      if (stat == null) {
        throw new MalformedException("the Stat of %s is missing".formatted(each.getKey()));
      }
      tree.put(each.getKey(), Znode.CODEC.decode(stat), each.getValue());
    }
    tree.finish();
    return tree;
  }

  private void requireTree() {
    if (!keys.getOrDefault(GroupKind.TREE_MARK, Bytes.EMPTY).equals(GroupKind.TREE_MARK_VALUE)) {
      throw new UsageException(
          "the group is not a tree of znodes: name one with --group. quorate status lists the"
              + " trees");
    }
  }

  private static List<String> warnings(MemoryTree tree) {
    var warnings = new ArrayList<String>();
    var largest = tree.largest();
    if (largest.bytes() > MAX_READABLE_BYTES) {
      warnings.add(
          "The znode %s has %s bytes. Start ZooKeeper and its clients with -Djute.maxbuffer=%s or more."
              .formatted(largest.path(), largest.bytes(), largest.requestBytes()));
    }
    return warnings;
  }

  private final class NewestValues implements StoreImport.Sink {
    private long firstRevision;

    @Override
    public void lease(long id, long ttlSeconds) {}

    @Override
    public void change(Version version, Bytes key, Bytes value) {
      // The marker key of a tree is in its first revision, so the kind of the group is checked
      // right after that revision. A group that is not a tree then fails early, before it fills the
      // heap.
      if (keys.isEmpty()) {
        firstRevision = version.mod();
      } else if (version.mod() > firstRevision) {
        requireTree();
      }
      if (version.isDelete()) {
        keys.remove(key);
      } else {
        keys.put(key.compact(), value.compact());
      }
    }
  }
}
