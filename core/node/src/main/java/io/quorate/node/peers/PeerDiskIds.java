package io.quorate.node.peers;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.journal.DiskId;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Remembers which data directory belongs to which node. Each pairing is learnt at the first
/// contact and journaled, and it never changes once the group has begun.
///
/// This class also holds the starts of each node, by which an older copy of a data directory is
/// recognized. [Handshake] uses these facts to decide whom to welcome.
public final class PeerDiskIds {
  /// The group number of the node's own journal items.
  public static final int NODE_GROUP = 0;

  private static final int INCARNATION = 1;
  private static final int PEER_DISK = 2;
  private static final int CHECKPOINT = 3;

  /// What this node knows about the data directory and the latest start of another node.
  ///
  /// @param disk the id of its data directory
  /// @param incarnation the number of its latest start that this node has seen; 0 if unknown
  /// @param random the random number of that start; 0 if unknown
  /// @param durable the latest journal frame that it has reported as durable; 0 if unknown
  /// @param replaces whether it had another disk before, while this node had not taken part yet
  /// @param frame the frame of this node's journal that holds the disk and the start
  private record Peer(
      DiskId disk, long incarnation, long random, long durable, boolean replaces, long frame) {
    Peer withDurable(long latest) {
      return new Peer(disk, incarnation, random, latest, replaces, frame);
    }
  }

  private final Map<Long, Peer> peers = new TreeMap<>();

  /// The nodes whose [Peer#durable] is not journaled yet.
  private final Set<Long> unsaved = new TreeSet<>();

  private @Nullable Identity identity;
  private @Nullable Journal journal;
  private long unreleasedFrame = Long.MAX_VALUE;
  private StartHistory starts = StartHistory.NONE;

  /// Adds an item that the node journaled before its restart.
  ///
  /// @throws MalformedException if no node writes such an item
  public void add(long frame, int type, Bytes content) throws MalformedException {
    var in = new WireReader(content);
    switch (type) {
      case INCARNATION -> {
        long incarnation = in.count();
        if (incarnation > starts.incarnation()) {
          long random = in.remaining() == 0 ? 0 : in.u64();
          starts = starts.next(incarnation, new StartHistory.Start(random, frame));
        }
      }
      case PEER_DISK -> known(in.u64(), DiskId.CODEC.read(in), in, frame);
      case CHECKPOINT -> {
        long incarnation = in.count();
        int count = in.size(24);
        var disks = new TreeMap<Long, DiskId>();
        for (int i = 0; i < count; i++) {
          disks.put(in.u64(), DiskId.CODEC.read(in));
        }
        // The list of starts is optional, because a checkpoint written by version 0.1.0 ends before
        // it. That version also ignores the extra bytes of a newer checkpoint.
        var latest =
            in.remaining() == 0 ? List.<StartHistory.Start>of() : StartHistory.Start.LIST.read(in);
        if (incarnation >= starts.incarnation()) {
          starts = new StartHistory(incarnation, latest);
        }
        for (var disk : disks.entrySet()) {
          known(disk.getKey(), disk.getValue(), in, frame);
        }
      }
      default -> throw new MalformedException("no node writes items of type " + type);
    }
  }

  /// Reads the fields that follow the disk id in a peer's journal entry, and records the peer.
  /// Items of version 0.1.0 have no such fields.
  private void known(long node, DiskId disk, WireReader in, long frame) throws MalformedException {
    var before = peers.get(node);
    if (in.remaining() > 0) {
      peers.put(node, new Peer(disk, in.count(), in.u64(), in.count(), in.bool(), frame));
    } else if (before == null) {
      peers.put(node, new Peer(disk, 0, 0, 0, false, frame));
    }
  }

  private static void write(Peer knownPeer, WireWriter out) {
    out.varint(knownPeer.incarnation);
    out.u64(knownPeer.random);
    out.varint(knownPeer.durable);
    out.bool(knownPeer.replaces);
  }

  /// Begins a new incarnation of the node, and makes that start durable.
  ///
  /// @param random the random number of this start
  public void begin(Identity own, Journal written, long random) {
    identity = own;
    journal = written;
    var start = new StartHistory.Start(random, written.pendingFrame());
    starts = starts.next(starts.incarnation() + 1, start);
    written.hold(NODE_GROUP);
    var out = written.begin(NODE_GROUP, INCARNATION);
    out.varint(starts.incarnation());
    out.u64(random);
    written.end();
    // The start must be durable before the first hello. Otherwise a crash could erase a start that
    // others have seen, and they would take the next start for the start of an older copy.
    written.force();
  }

  public long incarnation() {
    return starts.incarnation();
  }

  List<StartHistory.Start> starts() {
    return starts.starts();
  }

  /// Returns the id of the data directory that a node had when this node met it; null if they have
  /// never met.
  @Nullable DiskId diskOf(long node) {
    var knownPeer = peers.get(node);
    return knownPeer == null ? null : knownPeer.disk;
  }

  /// Whether this node knew the given node with a different disk before its present one.
  boolean isReplaced(long node) {
    var knownPeer = peers.get(node);
    return knownPeer != null && knownPeer.replaces;
  }

  public Map<Long, DiskId> disks() {
    var disks = new TreeMap<Long, DiskId>();
    peers.forEach((node, knownPeer) -> disks.put(node, knownPeer.disk));
    return disks;
  }

  private Identity identity() {
    if (identity == null) {
      throw new IllegalStateException("the node has not begun");
    }
    return identity;
  }

  private Journal journal() {
    if (journal == null) {
      throw new IllegalStateException("the node has not begun");
    }
    return journal;
  }

  public DiskId disk() {
    return identity().disk();
  }

  // The methods below check and record the hellos of other nodes.

  /// If the data directory of a hello's sender is an older copy of the one that this node knows,
  /// describes the start or journal frame that it lacks. Otherwise returns null.
  @Nullable String missingFrom(Hello hello) {
    var knownPeer = peers.get(hello.from());
    if (knownPeer == null || !knownPeer.disk.equals(hello.disk())) {
      return null;
    }
    var history = hello.history();
    if (!history.includes(knownPeer.incarnation, knownPeer.random)) {
      return "start " + knownPeer.incarnation;
    } else if (!history.includesFrame(knownPeer.incarnation, knownPeer.durable)) {
      return "journal frame " + knownPeer.durable;
    }
    return null;
  }

  /// Journals the disk id and the latest start of a hello's sender, unless they are already known.
  ///
  /// @return the journal frame that holds that disk id and start
  long learn(Hello hello) {
    var before = peers.get(hello.from());
    boolean isSame = before != null && before.disk.equals(hello.disk());
    long random = hello.history().random();
    if (before != null
        && isSame
        && before.incarnation == hello.incarnation()
        && before.random == random) {
      return before.frame;
    }
    boolean replaces = before != null && (before.replaces || !isSame);
    long durable = before != null && isSame ? before.durable : 0;
    long frame = journal().pendingFrame();
    var knownPeer = new Peer(hello.disk(), hello.incarnation(), random, durable, replaces, frame);
    peers.put(hello.from(), knownPeer);
    save(hello.from(), knownPeer);
    return frame;
  }

  private void save(long node, Peer knownPeer) {
    var out = journal().begin(NODE_GROUP, PEER_DISK);
    out.u64(node);
    DiskId.CODEC.write(knownPeer.disk, out);
    write(knownPeer, out);
    journal().end();
    unsaved.remove(node);
  }

  // The methods below track how far the journals of the nodes are durable.

  /// Returns the latest frame of this node's journal that is durable, or 0 before the node has
  /// started. Everything that the node has promised to other nodes is in the frames up to that one.
  long durable() {
    return journal == null ? 0 : journal.durable();
  }

  /// Records another node's report that its journal is durable up to `frame`.
  void onPeerDurable(long node, long frame) {
    var knownPeer = peers.get(node);
    if (knownPeer != null && frame > knownPeer.durable) {
      peers.put(node, knownPeer.withDurable(frame));
      unsaved.add(node);
    }
  }

  /// Journals the latest durable frame that each other node has reported, so that this node still
  /// recognizes an older copy of that node's data directory after a restart.
  public void saveDurable() {
    for (long node : List.copyOf(unsaved)) {
      var knownPeer = peers.get(node);
      if (knownPeer != null) {
        save(node, knownPeer);
      }
    }
  }

  /// Journals all disk ids and starts again, at the head of a new journal segment.
  public void checkpoint() {
    journal().release(NODE_GROUP, writeCheckpoint());
  }

  /// Writes a checkpoint of all disk ids and node starts in the middle of a journal segment, after
  /// which [#onDurable] releases the older segments. Without it, a node that has just started would
  /// keep those segments until the next segment begins.
  public void checkpointNow() {
    unreleasedFrame = writeCheckpoint();
  }

  /// Called when more frames of the journal are durable. Releases the older segments once the
  /// checkpoint of [#checkpointNow] is durable.
  public void onDurable() {
    if (unreleasedFrame <= journal().durable()) {
      journal().release(NODE_GROUP, unreleasedFrame);
      unreleasedFrame = Long.MAX_VALUE;
    }
  }

  private long writeCheckpoint() {
    var out = journal().begin(NODE_GROUP, CHECKPOINT);
    out.varint(starts.incarnation());
    out.varint(peers.size());
    peers.forEach((node, knownPeer) -> {
      out.u64(node);
      DiskId.CODEC.write(knownPeer.disk, out);
    });
    StartHistory.Start.LIST.write(starts.starts(), out);
    peers.values().forEach(knownPeer -> write(knownPeer, out));
    unsaved.clear();
    return journal().end();
  }
}
