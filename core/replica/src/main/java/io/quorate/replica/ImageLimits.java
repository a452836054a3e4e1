package io.quorate.replica;

import java.util.LinkedHashSet;
import java.util.Set;

/// The limits of a node for the images that its replicas send and receive. Without them, a new
/// member of 1,000 groups would take memory, network and storage from the clients.
public final class ImageLimits {
  /// Images that a node sends at a time, and images that it receives. An open image keeps old data
  /// in the storage.
  private static final int MAX_IMAGES = 2;

  /// A replica that sends images.
  interface Sender {
    /// The images that are being taken or read.
    int openImages();

    /// Closes the images that their readers seem to have given up.
    void closeIdleImages();
  }

  /// A replica that needs an image.
  interface Receiver {
    /// It may receive one now.
    void onTurn();
  }

  private final long bytesPerSecond;
  private final Set<Sender> senders = new LinkedHashSet<>();
  private final Set<Receiver> receivers = new LinkedHashSet<>();
  private final LinkedHashSet<Receiver> waiting = new LinkedHashSet<>();
  private boolean isGivingTurns;
  private long receivedBytes;
  private long nextPieceAt = Long.MIN_VALUE;

  /// @param bytesPerSecond the limit for all images that the node receives
  public ImageLimits(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Whether a sender may keep the image that it has just begun to count as open.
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
  /// @param isUrgent whether it goes before all that wait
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

  /// A replica no longer receives an image, nor waits for its turn.
  void endReceiving(Receiver receiver) {
    waiting.remove(receiver);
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

  /// Counts a piece that has arrived.
  ///
  /// @return the earliest time to ask for the next piece
  long onPiece(long now, int bytes) {
    receivedBytes += bytes;
    nextPieceAt = Math.max(nextPieceAt, now) + bytes * 1_000_000_000L / bytesPerSecond;
    return nextPieceAt;
  }

  /// The bytes of all pieces since the node's start.
  public long receivedBytes() {
    return receivedBytes;
  }
}
