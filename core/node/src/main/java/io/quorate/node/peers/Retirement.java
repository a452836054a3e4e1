package io.quorate.node.peers;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.journal.DiskId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stops the remaining nodes of the old cluster after `--force-new-cluster`, once an operator has
/// asked for that.
///
/// The forced node keeps the data directories of the other old nodes in a file. Those nodes keep
/// connecting to its address. It answers the hello of a retired one with an exclusion, which that
/// node keeps in a file too, and so never serves again.
///
/// The forced node only answers, and never calls an old node. So a drill on a copy of the data, at
/// another address, cannot stop the real cluster. This is no fence: until the old nodes reach the
/// address again, both sides take writes.
public final class Retirement {
  /// The name of an empty marker file, which keeps a retired node of the old cluster out of
  /// service.
  public static final String RETIRED = "retired";

  private static final SmallFile OLD_NODES = new SmallFile("forced.nodes");

  private static final String REASON =
      "it is retired, because --force-new-cluster has made a new cluster that replaces this one:"
          + " use the nodes of that cluster. To add this host there, move its data directory away"
          + " first; it may hold writes that the new cluster lacks";

  /// A node of the old cluster, which this node left through `--force-new-cluster`.
  public record OldNode(long cluster, long id, String name, DiskId disk, boolean isRetired) {
    static final Codec<List<OldNode>> LIST =
        Codec.<OldNode>of(
                (node, out) -> {
                  out.u64(node.cluster);
                  out.u64(node.id);
                  out.string(node.name);
                  DiskId.CODEC.write(node.disk, out);
                  out.bool(node.isRetired);
                },
                in ->
                    new OldNode(in.u64(), in.u64(), in.string(), DiskId.CODEC.read(in), in.bool()))
            .list(Long.BYTES);

    private OldNode retired() {
      return new OldNode(cluster, id, name, disk, true);
    }
  }

  private final Disk disk;
  private final Consumer<String> log;

  /// The old nodes that have been told since this node's start that they are retired.
  private final Set<Long> told = new TreeSet<>();

  private List<OldNode> oldNodes = List.of();
  private boolean isRetired;

  public Retirement(Disk disk, Consumer<String> log) {
    this.disk = disk;
    this.log = log;
  }

  /// Writes the list of the old cluster's nodes into the data directory of the new cluster.
  public static void remember(Disk disk, List<OldNode> nodes) {
    OLD_NODES.write(disk, OldNode.LIST.encode(nodes));
  }

  /// Reads the old nodes, and whether this node is retired, from the data directory.
  public void open() throws DamageException {
    try {
      var content = OLD_NODES.read(disk);
      oldNodes = content == null ? List.of() : OldNode.LIST.decode(content);
    } catch (MalformedException e) {
      throw new DamageException(OLD_NODES.name(), 0, e.getMessage());
    }
    if (disk.list("").contains(RETIRED)) {
      isRetired = true;
      log.accept("this node serves no clients: " + REASON);
    }
  }

  // The methods below run on the node that has formed the new cluster with `--force-new-cluster`.

  /// Returns the nodes of the old cluster. The list is empty unless this node has begun its cluster
  /// with `--force-new-cluster`.
  public List<OldNode> oldNodes() {
    return oldNodes;
  }

  public boolean wasTold(long oldNode) {
    return told.contains(oldNode);
  }

  /// Marks old nodes as retired. That is durable when this method returns.
  public void retire(Collection<Long> ids) {
    var next =
        oldNodes.stream().map(each -> ids.contains(each.id) ? each.retired() : each).toList();
    if (!next.equals(oldNodes)) {
      remember(disk, next);
      oldNodes = next;
    }
  }

  /// Returns the exclusion that answers the hello of a retired node; null for any other sender. The
  /// sender is recognized by its disk id too, because a new cluster on empty disks gets the same
  /// cluster and node ids from the same flags.
  Hello.Answer.@Nullable Exclusion exclusionOf(Hello hello) {
    boolean isMeant =
        oldNodes.stream()
            .anyMatch(each ->
                each.isRetired
                    && each.cluster == hello.cluster()
                    && each.disk.equals(hello.disk()));
    if (!isMeant) {
      return null;
    }
    told.add(hello.from());
    return new Hello.Answer.Exclusion(
        Hello.Answer.Cause.RETIRED,
        "node %x of the old cluster %x is retired".formatted(hello.from(), hello.cluster()));
  }

  // The methods below run on a node of the old cluster.

  void onRetired() {
    if (!isRetired) {
      isRetired = true;
      log.accept("this node stops serving clients: " + REASON);
      disk.open(RETIRED).close();
      disk.forceDirectory("");
    }
  }

  /// Why this node no longer serves; null unless it is retired.
  public @Nullable String reason() {
    return isRetired ? REASON : null;
  }
}
