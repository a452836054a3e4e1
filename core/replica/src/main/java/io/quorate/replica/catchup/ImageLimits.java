package io.quorate.replica.catchup;

import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.DiskSpace;
import io.quorate.replica.ports.ImageEvent;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The limits of a node for the images that its replicas send and receive. Without them, a new node
/// that needs the images of 1,000 groups would take memory, network and storage from the clients.
public final class ImageLimits {
  /// How long the node keeps reporting that an image did not fit. The report expires, because the
  /// group may have shrunk since.
  private static final long SHORTAGE_NANOS = 300_000_000_000L;

  /// How many images a node sends at a time, and how many it receives. The number is small, because
  /// an open image keeps old data in the storage.
  private static final int MAX_IMAGES = 2;

  /// The divisor that limits the size of a piece of an image: a piece is at most the free disk
  /// space divided by this number.
  private static final int PIECES_IN_FREE_SPACE = 4;

  /// The access that [ImageLimits] has to a replica that sends images.
  interface Sender {
    /// Returns the number of images that this replica is taking or sending.
    int openImages();

    /// Closes the open images that the receiving replicas seem to have abandoned.
    void closeIdleImages();
  }

  /// The callback of a replica that waits for its turn to receive an image.
  interface Receiver {
    /// Tells the replica that it may receive an image.
    void onTurn();
  }

  /// The state that an image would replace.
  ///
  /// @param bytes its size; negative if the replica has none
  /// @param isFollowing false if the replica has stopped following because its disk is full
  record Present(long bytes, boolean isFollowing) {}

  /// How much of an image has arrived.
  ///
  /// @param storedBytes what the pieces so far will take on the disk
  /// @param bufferedBytes the part of them that does not show in the disk's free space yet
  /// @param pieceBytes the size of the piece that is to be stored now
  record Progress(long storedBytes, long bufferedBytes, long pieceBytes) {
    static final Progress NONE = new Progress(0, 0, 0);
  }

  private record Shortage(long neededBytes, long at) {}

  /// If a transfer falls behind its rate limit by up to this time, later pieces may go faster to
  /// make up for it. Otherwise each fsync and each late timer would push a transfer further below
  /// its rate.
  private static final long MAX_CREDIT_NANOS = 100_000_000;

  /// If a transfer of images falls behind its rate limit by more than this time, it counts as
  /// paused, and later pieces may not go faster to make up for it.
  private static final long PAUSE_NANOS = 1_000_000_000;

  private final long bytesPerSecond;
  private final DiskSpace space;

  /// For each replica that receives an image, the number of bytes that it still expects.
  private final Map<Receiver, Long> expected = new LinkedHashMap<>();

  /// For each group whose image did not fit on the disk, the space that the image needs and the
  /// time at which that was found.
  private final Map<Integer, Shortage> shortages = new TreeMap<>();

  private final Set<Sender> senders = new LinkedHashSet<>();
  private final Set<Receiver> receivers = new LinkedHashSet<>();
  private final LinkedHashSet<Receiver> waiting = new LinkedHashSet<>();
  private boolean isGivingTurns;
  private long receivedBytes;
  private long nextPieceAt = Long.MIN_VALUE;

  /// Creates the limits of one node.
  ///
  /// @param bytesPerSecond the rate limit for all images that the node receives
  public ImageLimits(long bytesPerSecond, DiskSpace space) {
    this.space = space;
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Whether the node's limit on open images lets a replica open one more to send it. The replica's
  /// [Sender#openImages] must already include that image.
  boolean maySend(Sender sender) {
    senders.add(sender);
    if (openImages() > MAX_IMAGES) {
      senders.forEach(Sender::closeIdleImages);
    }
    return openImages() <= MAX_IMAGES;
  }

  private int openImages() {
    senders.removeIf(each -> each.openImages() == 0);
    return senders.stream().mapToInt(Sender::openImages).sum();
  }

  /// Whether a replica may receive an image now. If not, it waits for its turn. In both cases
  /// [#endReceiving] must follow.
  ///
  /// @param isUrgent whether the replica goes before all others that wait
  boolean mayReceive(Receiver receiver, boolean isUrgent) {
    if (receivers.contains(receiver) || receivers.size() < MAX_IMAGES) {
      receivers.add(receiver);
      return true;
    } else if (isUrgent) {
      waiting.addFirst(receiver);
    } else {
      waiting.add(receiver);
    }
    return false;
  }

  /// Notes that a replica has stopped receiving an image or waiting for one, and lets the next
  /// waiting replica begin.
  void endReceiving(Receiver receiver) {
    waiting.remove(receiver);
    expected.remove(receiver);
    if (!receivers.remove(receiver) || isGivingTurns) {
      return;
    }
    isGivingTurns = true;
    while (receivers.size() < MAX_IMAGES && !waiting.isEmpty()) {
      var next = waiting.removeFirst();
      receivers.add(next);
      next.onTurn();
    }
    isGivingTurns = false;
  }

  /// Whether the disk has room for the rest of an image, beside the other images that arrive.
  ///
  /// @param bytes the size of the whole image; 0 if it is unknown
  boolean fits(
      Receiver receiver, int group, Present present, long bytes, Progress progress, long now) {
    long storedBytes = progress.storedBytes;
    // An image may be larger than its sender says, so at least one further byte is always expected.
    expected.put(receiver, Math.max(1, bytes - storedBytes) + progress.bufferedBytes);
    boolean hasRoom = expectedBytes() <= roomFor(Math.max(bytes, storedBytes), present);
    // A piece of an image often takes less disk space than its length. So the piece is checked only
    // against the disk's total free space, not against the smaller space that is allowed for whole
    // images.
    boolean fits = hasRoom && progress.bufferedBytes + progress.pieceBytes <= space.freeBytes();
    if (fits) {
      shortages.remove(group);
    } else if (expected.size() == 1) {
      shortages.put(group, new Shortage(neededBytes(bytes, progress), now));
    }
    return fits;
  }

  /// Returns the maximum size of an image piece to request. The size is limited because on a nearly
  /// full disk, a large piece would not [fit][#fits] even if the whole image does.
  int maxPieceBytes() {
    return Math.clamp(space.freeBytes() / PIECES_IN_FREE_SPACE, 1, Integer.MAX_VALUE);
  }

  /// Measures the free disk space. A worker calls this after it has stored a piece. The node's
  /// regular measurements are too rare for an image that is larger than its sender says, because it
  /// can use up the reserve between two of them.
  void measureDisk() {
    space.measure();
  }

  /// Estimates the disk space needed by an image that did not fit. The estimate allows for an image
  /// that is larger than its sender says.
  static long neededBytes(long bytes, Progress progress) {
    long stored = progress.storedBytes;
    return Math.max(bytes, stored + Math.max(stored, progress.pieceBytes));
  }

  /// Returns the disk space that all arriving images together may take, given that one of them has
  /// the size `bytes`. The image of a new replica must stay well clear of the disk's reserve. An
  /// image may use the reserve if it is no larger than the state that it replaces. It may also do
  /// so if its replica still follows the log on a full disk, because the group needs that replica.
  private long roomFor(long bytes, Present present) {
    if (present.bytes < 0) {
      return space.roomBytes();
    }
    boolean mayUseReserve = bytes <= present.bytes || (space.isFull() && present.isFollowing);
    long left = mayUseReserve ? space.rewritableBytes() : space.freeBytes() - space.reserveBytes();
    return Math.max(space.roomBytes(), DiskRoom.withoutMargin(left));
  }

  /// Whether one more image would fit on the disk, in addition to the images that are being
  /// received.
  boolean hasRoomFor(long bytes, Present present) {
    return bytes < roomFor(bytes, present) - expectedBytes();
  }

  /// Whether a replica may fetch entries, which take space in its journal and in its state.
  boolean hasRoomForEntries() {
    return space.hasReserveLeft();
  }

  /// Returns the event which reports that an image did not fit on the disk, and how much space is
  /// missing.
  ImageEvent.NoRoom shortageOf(long bytes, Present present) {
    long missingAlone = bytes + space.missingRoomBytes();
    long missing = present.bytes < 0 ? missingAlone : bytes - roomFor(bytes, present);
    return new ImageEvent.NoRoom(
        bytes,
        Math.clamp(DiskRoom.withMargin(missing), 1, Math.max(1, missingAlone)),
        present.bytes >= 0 && missingAlone < present.bytes);
  }

  /// Whether the node is receiving other images too, in which case an image that does not fit now
  /// may fit once they are complete.
  boolean isReceivingOthers() {
    return expected.size() > 1;
  }

  private long expectedBytes() {
    return expected.values().stream().mapToLong(Long::longValue).sum();
  }

  /// The groups whose image has not fitted, and still would not, with the bytes that each needs.
  public SortedMap<Integer, Long> shortages(long now) {
    shortages.values().removeIf(each -> now - each.at > SHORTAGE_NANOS);
    var needed = new TreeMap<Integer, Long>();
    shortages.forEach((group, each) -> needed.put(group, each.neededBytes));
    needed.values().removeIf(bytes -> bytes < space.roomBytes());
    return needed;
  }

  /// Counts a piece that has arrived.
  ///
  /// @return the earliest time to ask for the next piece
  long onPiece(long now, int bytes) {
    receivedBytes += bytes;
    boolean hasPaused = nextPieceAt < now - PAUSE_NANOS;
    long start = hasPaused ? now : Math.max(nextPieceAt, now - MAX_CREDIT_NANOS);
    nextPieceAt = start + bytes * 1_000_000_000L / bytesPerSecond;
    return nextPieceAt;
  }

  /// Returns the total size of the pieces of images that the node has received since its start.
  public long receivedBytes() {
    return receivedBytes;
  }
}
