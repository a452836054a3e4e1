package io.quorate.replica.catchup;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.base.Bytes;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.log.CatchUpReaders;
import io.quorate.replica.log.EntryIndex;
import io.quorate.replica.log.EntryReader;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.CopyStep;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.StateMachine;
import io.quorate.replica.ports.Worker;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Answers replicas that catch up: with entries from the journal, or with an image of the state.
public final class CatchUpSource implements ImageLimits.Sender {

  /// An image is closed this long after the last request for a piece of it.
  private static final long IMAGE_TIMEOUT_NANOS = 10_000_000_000L;

  /// The shorter timeout after which an unused image is closed while another replica is waiting for
  /// an image. Once the receiving replica has all data, its image is closed after twice this time,
  /// even if no replica is waiting.
  private static final long CROWDED_TIMEOUT_NANOS = 1_000_000_000L;

  /// The number of damaged state images after which this replica offers no further one. The second
  /// attempt does not use the storage engine's own files, so its image is intact unless the live
  /// data themselves are damaged.
  private static final int MAX_DAMAGED_IMAGES = 2;

  private static final class OpenImage {
    final ReplicaId reader;
    final ReplicaMessage.Offer offer;
    final StateMachine.Image image;
    long lastRequest;

    /// The time by which the image's timeout is extended because its pieces in flight are larger
    /// than requested; see [AnswerSize#extraNanos].
    long extraNanos;

    /// The number of the piece that was last read from the image.
    long number = -1;

    /// Whether the piece that was read last is the final piece of the image.
    boolean isLast;

    /// The number of the first piece in the latest request. The receiving replica has all earlier
    /// pieces.
    long asked = -1;

    /// The number of the last piece that the receiving replica has requested, and the size that it
    /// has requested for new pieces.
    long allowed = -1;

    int maxBytes;

    /// The pieces of the image, from number [#asked] on, that were sent and may have to be sent
    /// again.
    final ArrayDeque<ReplicaMessage.Piece> sent = new ArrayDeque<>();

    private boolean isReading;
    private boolean isClosed;

    OpenImage(ReplicaId reader, ReplicaMessage.Offer offer, StateMachine.Image image, long now) {
      this.reader = reader;
      this.offer = offer;
      this.image = image;
      this.lastRequest = now;
    }

    long expiresAt() {
      boolean hasAllData = isLast && asked == number;
      return lastRequest
          + extraNanos
          + (hasAllData ? 2 * CROWDED_TIMEOUT_NANOS : IMAGE_TIMEOUT_NANOS);
    }

    boolean isReading() {
      return isReading;
    }

    void beginReading() {
      isReading = true;
    }

    void endReading() {
      isReading = false;
      if (isClosed) {
        image.close();
      }
    }

    /// Closes the image, once the worker no longer reads it.
    void close() {
      if (!isClosed && !isReading) {
        image.close();
      }
      isClosed = true;
    }
  }

  private final EntryIndex index;
  private final EntryReader entries;
  private final StateMachine<?> stateMachine;
  private final Worker worker;
  private final LongSupplier clock;
  private final CatchUpReaders readers;
  private final ImageLimits limits;
  private final Setbacks setbacks;
  private final Map<Long, OpenImage> images = new TreeMap<>();

  /// Replicas for which an image is being taken, with the number of their latest request.
  private final Map<ReplicaId, Long> pendingOffers = new TreeMap<>();

  private long nextImage;
  private int damagedImages;
  private boolean offersImages = true;
  private boolean isStopped;

  /// Creates the source from which other replicas of the group catch up.
  ///
  /// @param incarnation the incarnation of the node, so that image numbers from before a restart
  ///   are not used again
  public CatchUpSource(
      EntryIndex index,
      EntryReader entries,
      StateMachine<?> stateMachine,
      Worker worker,
      LongSupplier clock,
      CatchUpReaders readers,
      ImageLimits limits,
      Setbacks setbacks,
      long incarnation) {
    this.setbacks = setbacks;
    this.index = index;
    this.entries = entries;
    this.stateMachine = stateMachine;
    this.worker = worker;
    this.clock = clock;
    this.readers = readers;
    this.limits = limits;
    this.nextImage = incarnation << 32;
  }

  /// Answers with entries, or with the offer of an image if the journal no longer has them.
  ///
  /// @param decided the last decided index here
  public void onPull(
      Era era,
      ReplicaId from,
      ReplicaMessage.Pull pull,
      long decided,
      ReplicaMessage.Sender answers) {
    if (pull.from() > decided) {
      readers.remove(from);
      answers.send(from, new ReplicaMessage.Pulled(pull.request(), decided, List.of()));
    } else if (index.holds(pull.from())) {
      readers.onEntries(from, pull.from());
      entries.read(
          pull.from(),
          Math.min(decided, index.last()),
          pull.maxBytes(),
          read -> {
            if (!read.isEmpty() && read.getLast().index() == decided) {
              readers.remove(from);
            }
            long bytes = read.stream().mapToLong(Entry::size).sum();
            readers.onAnswer(from, AnswerSize.extraNanos(bytes, pull.maxBytes()));
            answers.send(from, new ReplicaMessage.Pulled(pull.request(), decided, read));
          });
    } else if (offersImages && damagedImages < MAX_DAMAGED_IMAGES) {
      offer(era, from, pull.request(), answers);
    }
  }

  private void offer(Era era, ReplicaId to, long request, ReplicaMessage.Sender answers) {
    for (var open : images.values()) {
      if (open.reader.equals(to) && open.offer.request() == request && open.number == -1) {
        answers.send(to, open.offer); // the request was repeated, or the offer was lost
        return;
      }
    }
    // A new request means that the replica has dropped the image that it was reading.
    closeIf(open -> open.reader.equals(to));
    if (pendingOffers.put(to, request) == null) {
      offerNew(era.number(), to, answers);
    }
  }

  private void closeIf(Predicate<OpenImage> condition) {
    images
        .values()
        .removeIf(open -> {
          boolean closes = condition.test(open);
          if (closes) {
            open.close();
          }
          return closes;
        });
  }

  @Override
  public int openImages() {
    return pendingOffers.size()
        + (int) images.values().stream().filter(open -> !open.isLast).count();
  }

  @Override
  public void closeIdleImages() {
    long now = clock.getAsLong();
    closeIf(open ->
        !open.isReading() && now - open.lastRequest > CROWDED_TIMEOUT_NANOS + open.extraNanos);
  }

  /// Offers a new image, unless too many are open. Requests that are repeated while the image is
  /// taken get this one offer.
  private void offerNew(long era, ReplicaId to, ReplicaMessage.Sender answers) {
    if (!limits.maySend(this)) {
      pendingOffers.remove(to);
      return;
    }
    stateMachine.image(image -> {
      if (isStopped) {
        image.close();
        return;
      }
      long request = requireNonNull(pendingOffers.remove(to));
      long id = nextImage++;
      var offer =
          new ReplicaMessage.Offer(
              request,
              id,
              era,
              image.at().applied(),
              stateMachine.sizeBytes(),
              ReplicaMessage.MAX_PIECES);
      images.put(id, new OpenImage(to, offer, image, clock.getAsLong()));
      readers.onImage(to, offer.at().index());
      answers.send(to, offer);
    });
  }

  public void onPullPiece(
      ReplicaId from, ReplicaMessage.PullPiece pull, ReplicaMessage.Sender answers) {
    var open = images.get(pull.image());
    if (open == null || !open.reader.equals(from)) {
      answers.send(from, new ReplicaMessage.ImageGone(pull.image()));
      return;
    }
    open.lastRequest = clock.getAsLong();
    if (pull.number() > open.number + (open.isLast ? 0 : 1)) {
      answers.send(from, new ReplicaMessage.ImageGone(pull.image()));
    } else if (pull.number() >= open.asked) { // otherwise a later request has overtaken this one
      open.sent.removeIf(piece -> piece.number() < pull.number());
      if (pull.number() == open.asked) {
        open.sent.forEach(piece -> answers.send(from, piece));
      }
      open.asked = pull.number();
      open.allowed = pull.number() + pull.count() - 1;
      open.maxBytes = pull.maxBytes();
      readIfAllowed(open, answers);
    }
  }

  private void readIfAllowed(OpenImage open, ReplicaMessage.Sender answers) {
    if (open.isReading() || open.isClosed || open.number >= open.allowed) {
      return;
    }
    open.beginReading();
    int maxBytes = open.maxBytes;
    var next = new CopyStep<@Nullable Bytes>(() -> open.image.next(maxBytes));
    worker.run(
        next,
        () -> {
          open.endReading();
          var damage = next.damage();
          if (damage == null) {
            send(open, next.part(), maxBytes, answers);
            readIfAllowed(open, answers);
          } else {
            damagedImages++;
            setbacks.onDamage(damage);
            closeIf(open::equals);
            answers.send(open.reader, new ReplicaMessage.ImageGone(open.offer.image()));
          }
        });
  }

  /// Sends the next piece of an image, and keeps it in case it must be sent again.
  ///
  /// @param part the content of the piece; null at the end of the image
  private void send(
      OpenImage open, @Nullable Bytes part, int maxBytes, ReplicaMessage.Sender answers) {
    open.number++;
    open.isLast = part == null;
    if (open.isLast) {
      open.close(); // the image is no longer read: a repetition needs only the pieces already sent
    }
    var content = requireNonNullElse(part, Bytes.EMPTY);
    var piece = new ReplicaMessage.Piece(open.offer.image(), open.number, open.isLast, content);
    open.sent.addLast(piece);
    open.extraNanos =
        open.sent.stream()
            .mapToLong(each -> AnswerSize.extraNanos(each.content().length(), maxBytes))
            .sum();
    readers.onPiece(open.reader, content.length());
    readers.onAnswer(open.reader, open.extraNanos);
    answers.send(open.reader, piece);
  }

  public void offerImages(boolean isOffering) {
    offersImages = isOffering;
  }

  /// Resets the count of damaged images, because another replica's image has replaced the state,
  /// and with it any damage.
  public void onStateReplaced() {
    damagedImages = 0;
    setbacks.onEnd(Setbacks.Work.COPY);
  }

  /// Closes images that were not asked for within their timeout.
  public void tick(long now) {
    closeIf(open -> now > open.expiresAt());
  }

  /// Whether no image is open or being taken.
  public boolean isIdle() {
    return images.isEmpty() && pendingOffers.isEmpty();
  }

  public long nextDeadline() {
    long deadline = Long.MAX_VALUE;
    for (var open : images.values()) {
      deadline = Math.min(deadline, open.expiresAt() + 1);
    }
    return deadline;
  }

  /// Stops serving images, because the group is deleted. Each open image is closed as soon as no
  /// worker uses it.
  public void stop() {
    isStopped = true;
    closeIf(open -> true);
  }

  public void close() {
    images.values().forEach(open -> open.image.close());
    images.clear();
  }
}
