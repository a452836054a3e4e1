package io.quorate.node.peers;

import io.quorate.journal.Disk;
import io.quorate.journal.DiskId;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps a founding node with an empty data directory from starting a second cluster at the address
/// of a member that has lost its data.
///
/// The nodes that know an address keep connecting to it, so their hellos are the sign of a running
/// cluster. That cluster's id need not be the one that follows from the flags, because the cluster
/// may have been forced or restored, or the node may have moved.
public final class FoundingGuard {
  /// The name of an empty marker file, which says that this node has founded a cluster at an
  /// address where another cluster expects a member. The file keeps the node out of service, also
  /// after a restart.
  public static final String FILE = "contested";

  /// How long after a cluster of several nodes was founded a hello from another cluster can still
  /// reveal the founding as a mistake. The founders of such a cluster do not wait for hellos before
  /// they begin. But if another cluster was running at that moment, its nodes connect within this
  /// time.
  private static final long CONTESTABLE_NANOS = 5_000_000_000L;

  private static final String END_OLD_CLUSTER =
      "stop the nodes of the other cluster, or take this address out of it with quorate member"
          + " remove if it has a quorum";

  private final Handshake.NodeState node;
  private final Peers peers;
  private final Disk disk;
  private final LongSupplier clock;
  private final Consumer<String> log;

  private @Nullable String sign;
  private @Nullable String disownedReason;

  /// Whether this node is a late founder. That is the case if, before this node began its first
  /// era, it was welcomed by a node of its own cluster that had already begun.
  private boolean isLate;

  /// When the node began its first era; null if that was before the last restart, or has not
  /// happened.
  private @Nullable Long foundedAt;

  public FoundingGuard(
      Handshake.NodeState node, Peers peers, Disk disk, LongSupplier clock, Consumer<String> log) {
    this.node = node;
    this.peers = peers;
    this.disk = disk;
    this.clock = clock;
    this.log = log;
  }

  /// Keeps this node out of service if the marker file [#FILE] exists. The file records that,
  /// before the last restart, another cluster was found to expect a member at this founder's
  /// address.
  public void open() {
    if (disk.list("").contains(FILE)) {
      disown(contested("another cluster expects a member at this address"));
    }
  }

  /// Returns a message that says why this empty node must not found a cluster, and what the
  /// operator should do; null if no hello from another node forbids the founding.
  public @Nullable String sign() {
    return isLate ? null : sign;
  }

  /// Returns a message that explains that a running cluster has another data directory in this
  /// node's place; null if no hello from another node has shown that.
  public @Nullable String disownedReason() {
    return disownedReason;
  }

  public void onWelcome(Hello hello) {
    isLate |= !node.hasBegun() && hello.hasBegun();
  }

  public void onFounded() {
    foundedAt = clock.getAsLong();
  }

  /// Examines a hello for signs that a running cluster expects a member at this node's address.
  ///
  /// @param own the data directory of this node
  /// @return whether the sender's cluster expects another node here, which this one may become
  public boolean isExpectedElsewhere(Hello hello, DiskId own) {
    if (peers.isRemoved(hello.from())) {
      return false;
    } else if (hello.cluster() == peers.cluster() && hello.hasBegun() && hasLostData(hello, own)) {
      disown(
          "node %x belongs to a running cluster that had another data directory in this node's place: %s%s"
              .formatted(
                  hello.from(),
                  node.hasBegun() ? "empty the data directory, start the node again, and " : "",
                  cure()));
      peers.onHello(hello.from(), hello.peerUrls());
      return true;
    }
    // This check applies only to a founder of an empty cluster, and only to senders that its flags
    // do not name. A restored node is exempt, because it has data and may meet the cluster that it
    // is to replace. A sender that the flags name needs no check, because whichever node is at that
    // address answers this node's own hello, even if a new founder has taken the address over.
    if (!node.isFounder() || node.era().origin() != 0 || peers.isConfigured(hello.peerUrls())) {
      return false;
    }
    return node.hasBegun() ? contests(hello) : forbidsFounding(hello);
  }

  private boolean hasLostData(Hello hello, DiskId own) {
    var bound = hello.situation().receiverDisk();
    // If this node believes that it has always been the only member, a hello from a running node of
    // its cluster shows that it has lost its data.
    return (hello.to() == peers.self() && bound != null && !bound.equals(own)) || isAlone();
  }

  private boolean isAlone() {
    return node.isFounder() && node.era().number() == 1 && node.era().members().size() == 1;
  }

  private boolean forbidsFounding(Hello hello) {
    boolean isForAnother = hello.cluster() != peers.cluster() || hello.to() != peers.self();
    boolean hasData = hello.hasBegun() || hello.isRestored();
    if (!isForAnother || !hasData || isLate) {
      return false;
    }
    peers.onInvitation(hello.peerUrls());
    if (sign == null) {
      sign =
          ("%s, so this empty node founds no new cluster. If the member's data are lost, %s. To"
                  + " found a new cluster here, %s, and start this node again")
              .formatted(expectation(hello), cure(), END_OLD_CLUSTER);
      log.accept(sign);
    }
    return true;
  }

  /// Whether a hello shows that this node has just founded a cluster at an address where another
  /// running cluster expects a member. A cluster that was founded before the last restart may have
  /// served for a long time, so no hello from another cluster calls it into question.
  private boolean contests(Hello hello) {
    boolean isNew =
        foundedAt != null && (isAlone() || clock.getAsLong() - foundedAt < CONTESTABLE_NANOS);
    if (!isNew || hello.cluster() == peers.cluster() || !hello.hasBegun()) {
      return false;
    }
    disown(contested(expectation(hello)));
    return true;
  }

  private static String expectation(Hello hello) {
    return "node %x of the cluster %x expects a member at this address"
        .formatted(hello.from(), hello.cluster());
  }

  private String contested(String finding) {
    return ("this node has founded a new cluster, but %s. If the member's data are lost, empty the"
            + " data directory, start the node again, and %s. To keep the new cluster, %s, delete"
            + " the file \"%s\" in the data directory, and start this node again")
        .formatted(finding, cure(), END_OLD_CLUSTER, FILE);
  }

  private String cure() {
    return node.replacementOf(peers.ownName());
  }

  private void disown(String reason) {
    if (disownedReason == null) {
      disownedReason = reason;
      log.accept(reason);
      if (foundedAt != null) {
        disk.open(FILE).close();
        disk.forceDirectory("");
      }
    }
  }
}
