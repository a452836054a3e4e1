package io.quorate.replica.catchup;

import io.quorate.consensus.Entry;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.catchup.CatchUpState.Download;
import io.quorate.replica.catchup.CatchUpState.Step;
import io.quorate.replica.catchup.CatchUpState.Waiting;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.Setbacks.Work;
import io.quorate.replica.ports.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Fetches decided entries that this replica lacks, from any replica that still has them. If none
/// has, it fetches an image of the state. One request is under way at a time; an unanswered one is
/// sent to another member. The next pieces of an image are asked for while one is being stored.
///
/// A replica that has stopped following because its disk is full fetches nothing, unless its group
/// has become smaller than its own state. It then prefers an image, because the entries that it
/// lacks would first add to its full disk.
public final class CatchUp implements ImageLimits.Receiver {

  /// How many times a request is repeated to a member that has already answered once, before
  /// another member is asked. The number is high, because the present source keeps the entries that
  /// this replica needs, and another member may lack them. The replica would then need a new image,
  /// which may have gigabytes.
  private static final int MAX_RETRIES = 15;

  /// How many times a replica without a state sends its first catch-up request, all within one
  /// timeout. It repeats the request because its node has just started, so the links to and from
  /// the source may not be open yet.
  private static final int FIRST_ATTEMPTS = 10;

  /// The number of timeouts after which an image that did not fit on the disk is requested again,
  /// because it may have shrunk. The replica checks for new disk space after each timeout.
  private static final int TIMEOUTS_FOR_ROOM = 5;

  /// The longest pause after a failed transfer of an image, as a number of timeouts.
  private static final int MAX_PAUSE_TIMEOUTS = 64;

  /// The divisor for the margin by which the group's state must be smaller than this replica's
  /// state to count as having shrunk. The difference must exceed an eighth, and also
  /// [#MIN_SHRUNK_BYTES]. The margin is needed because equal states differ a little in their
  /// estimated size.
  private static final int SHRUNK_PART = 8;

  private static final long MIN_SHRUNK_BYTES = 64 << 10;

  private static final String STOPPED = "the replica is deleted";

  private final CatchUpTarget replica;
  private final AnswerSize answerSize;
  private final Worker storage;
  private final ImageLimits limits;
  private final LongSupplier clock;
  private final long timeoutNanos;

  /// The replicas that can be asked for entries: the other members, and replicas of later eras that
  /// have reported a higher index.
  private final List<ReplicaId> others;

  /// The index to catch up to. Some other replica has reported the entries up to it as decided.
  private long target;

  /// The index to catch up to for a replica that has stopped following because of a full disk. It
  /// is set when the group's state has become smaller than the replica's own. Unlike [#target],
  /// this index is a guess, and its entry may not exist: the replica's state may be larger only
  /// because its own clean-up after a compaction is late.
  private long guessedTarget;

  /// The lowest log index that an image must have reached for this replica to accept it. The offer
  /// of an older image is ignored, so the request for it times out.
  private long earliestImage;

  /// The member that is asked, as an index into `others` modulo their number.
  private int source;

  /// Whether the source has answered with entries or with an image.
  private boolean hasAnswered;

  /// How many times the present request for entries or image data was repeated.
  private int retries;

  /// The position in `others` of the member that last reported a higher index, or -1 if there is
  /// none. That member is asked next, but only once.
  private int nextSource = -1;

  /// How many members in a row have answered that they have no later entries.
  private int emptyAnswers;

  private long request;
  private long askedAt;

  /// The time at which the present request for entries was first sent, and the total number of
  /// bytes that had been received by then.
  private AnswerSize.Request pulled = new AnswerSize.Request(0, 0);

  private long deadline = Long.MAX_VALUE;

  private CatchUpState state = Waiting.IDLE;

  /// The free disk space that an image needs. Once that much is free, the wait in
  /// [Waiting#FOR_ROOM] ends early.
  private long neededBytes;

  /// The time since which the replica has lacked the entries up to [#oldTarget].
  private long behindSince;

  private long oldTarget;

  /// The size of the group at its leader, as last reported while the replica did not follow.
  private long groupBytes = Long.MAX_VALUE;

  /// Whether the last request has asked for an image, although the replica has a state.
  private boolean avoidsEntries;

  /// How many images in a row were damaged, or were cancelled by their senders.
  private int failedImages;

  /// Whether the last reported event about an image was that it does not fit on the disk.
  private boolean lacksRoom;

  private boolean isStopped;

  /// Creates the catch-up of one replica, which is idle at first.
  ///
  /// @param others the other members; may be empty
  /// @param timeoutNanos an unanswered request counts as lost after this time
  public CatchUp(
      CatchUpTarget replica,
      Worker storage,
      ImageLimits limits,
      List<ReplicaId> others,
      LongSupplier clock,
      long timeoutNanos) {
    this.replica = replica;
    this.storage = storage;
    this.limits = limits;
    this.others = new ArrayList<>(others);
    this.clock = clock;
    this.timeoutNanos = timeoutNanos;
    this.answerSize = new AnswerSize(timeoutNanos);
  }

  @Override
  public String toString() {
    return "target %s, source %s, request %s, deadline %s, %s"
        .formatted(target, source, request, deadline, state);
  }

  boolean isIdle() {
    return state == Waiting.IDLE;
  }

  /// Whether the replica is busy storing or installing what it has received. Silence of its source
  /// does not count as a failure meanwhile.
  private boolean isStoring() {
    return state == Waiting.FOR_SWITCH
        || (state instanceof Download download && download.step == Step.STORAGE);
  }

  private void await(Waiting what, long until) {
    state = what;
    deadline = until;
  }

  public long nextDeadline() {
    return deadline;
  }

  /// The highest index that another replica has reported as decided.
  public long target() {
    return target;
  }

  /// For how long the replica has lacked entries that it knows to be decided. The time begins again
  /// whenever the replica reaches an earlier target, so it stays short while catching up keeps pace
  /// with the group.
  public long behindNanos(long now) {
    if (replica.decided() >= oldTarget) {
      oldTarget = target;
      behindSince = now;
    }
    return now - behindSince;
  }

  public void refuseImagesBefore(long index) {
    earliestImage = index;
  }

  /// Replaces the members to fetch from, because the replica has moved to another era. A request
  /// that is in flight continues.
  ///
  /// @param members the other members of that era
  public void onEra(List<ReplicaId> members) {
    var asked = isIdle() ? null : source();
    others.clear();
    others.addAll(members);
    nextSource = -1;
    source = asked == null ? 0 : placeOf(asked);
  }

  private int placeOf(ReplicaId other) {
    if (!others.contains(other)) {
      source = others.isEmpty() ? 0 : source % others.size();
      others.add(other);
    }
    return others.indexOf(other);
  }

  /// Starts to catch up from a replica that is in a later era, and therefore has the entries up to
  /// the base of that era.
  public void onLaterEra(ReplicaId other, long base) {
    placeOf(other);
    onBehind(other, base);
  }

  /// Starts or continues to catch up, because this replica lacks decided entries up to at least
  /// `atLeast`.
  ///
  /// @param hint the member that probably has these entries
  public void onBehind(ReplicaId hint, long atLeast) {
    if (others.isEmpty()) {
      return;
    }
    if (atLeast > target) {
      target = atLeast;
      nextSource = others.indexOf(hint);
    }
    if (isIdle() && target > replica.decided()) {
      beginWith(hint);
    } else if (hasAnswered
        && !isStoring()
        && retries > 0
        && others.contains(hint)
        && !hint.equals(source())) {
      // The present source has stopped answering, but the member `hint` is active, so it becomes
      // the source. The whole group may be waiting for this replica, as happens under Zab, so even
      // starting a new image is better than more retries.
      pullFrom(others.indexOf(hint));
    }
  }

  private void beginWith(ReplicaId hint) {
    emptyAnswers = 0;
    pullFrom(Math.max(others.indexOf(hint), 0));
  }

  /// Handles the group size that the leader reports while this replica has stopped following. If
  /// the group has become clearly smaller than this replica's state, the replica starts to catch
  /// up.
  public void onGroupSize(ReplicaId leader, long bytes) {
    groupBytes = bytes;
    if (hasShrunk() && isIdle() && !replica.isEmpty() && !others.isEmpty()) {
      guessedTarget = replica.decided() + 1;
      beginWith(leader);
    }
  }

  private boolean hasShrunk() {
    long own = replica.sizeBytes();
    return groupBytes < own - Math.max(own / SHRUNK_PART, MIN_SHRUNK_BYTES);
  }

  /// Resumes catching up, because the replica follows the log again after its disk was full.
  public void onFollowing() {
    groupBytes = Long.MAX_VALUE;
    guessedTarget = 0;
    if (isIdle() && !others.isEmpty() && target > replica.decided()) {
      pullFrom(source);
    }
  }

  private ImageLimits.Present present() {
    return new ImageLimits.Present(
        replica.isEmpty() ? -1 : replica.sizeBytes(), replica.isFollowing());
  }

  public void tick(long now) {
    if (now < deadline) {
      return;
    }
    if (state instanceof Download download && download.step == Step.PACE) {
      awaitPiece(download);
    } else if (state == Waiting.FOR_ROOM) {
      lookForRoom(now);
    } else if (state == Waiting.FOR_PAUSE) {
      askElsewhere();
    } else if (replica.isReceivingFrom(source())
        || now - askedAt < replica.backlogNanos(source()) + timeoutNanos / FIRST_ATTEMPTS) {
      deadline = now + timeoutNanos / 4; // the request or its answer may wait behind other data
    } else if (retries < (hasAnswered ? MAX_RETRIES : replica.isEmpty() ? FIRST_ATTEMPTS - 1 : 0)) {
      retries++;
      repeat();
    } else {
      if (failedImages == 0) {
        // The source's silence is recorded as the cause only if no image transfer has failed,
        // because the cause of a failed transfer is more informative.
        onFailure(
            "PEER sends neither the missing entries nor a snapshot: see the status of that node");
      }
      askElsewhere();
    }
  }

  private void onFailure(String cause) {
    replica.setbacks().onFailure(Work.CATCH_UP, cause, source().node());
  }

  /// Drops an image whose transfer has failed, and asks another member. From the second failure on,
  /// the replica first pauses, longer each time, because an image may have gigabytes and the next
  /// one may fail in the same way.
  private void onImageFailed(String why) {
    onFailure("the snapshot transfer from PEER was abandoned: " + why);
    dropInstallation(why);
    limits.endReceiving(this);
    hasAnswered = false;
    if (failedImages++ == 0) {
      askElsewhere();
    } else {
      long pause =
          Setbacks.pauseAfter(failedImages - 1, timeoutNanos, MAX_PAUSE_TIMEOUTS * timeoutNanos);
      await(Waiting.FOR_PAUSE, clock.getAsLong() + pause);
    }
  }

  private void onProgress() {
    failedImages = 0;
    replica.setbacks().onEnd(Work.CATCH_UP);
  }

  private void lookForRoom(long now) {
    if (limits.hasRoomFor(neededBytes, present())) {
      pullFrom(source);
    } else if (++retries < TIMEOUTS_FOR_ROOM) {
      deadline = now + timeoutNanos;
    } else {
      askElsewhere();
    }
  }

  public void onUnreachable(ReplicaId member) {
    if (!isIdle() && !isStoring() && state != Waiting.FOR_PAUSE && source().equals(member)) {
      onFailure("PEER refuses connections");
      askElsewhere();
    }
  }

  private void askElsewhere() {
    int next = nextSource == -1 || nextSource == source % others.size() ? source + 1 : nextSource;
    nextSource = -1;
    pullFrom(firstUpFrom(next));
  }

  /// Returns the position of the first member, starting at `member`, that is not down. Asking a
  /// member that is down would cost a timeout, while the group may be waiting for this replica.
  private int firstUpFrom(int member) {
    return IntStream.range(member, member + others.size())
        .filter(each -> !replica.isDown(others.get(each % others.size())))
        .findFirst()
        .orElse(member);
  }

  private void pullFrom(int member) {
    source = member;
    hasAnswered = false;
    dropInstallation("its sender does not answer");
    limits.endReceiving(this);
    pull();
  }

  private ReplicaId source() {
    return others.get(source % others.size());
  }

  private void pull() {
    request++;
    retries = 0;
    pulled = answerSize.onRequest(clock.getAsLong());
    askEntries();
  }

  private void askEntries() {
    state = Waiting.FOR_ANSWER;
    boolean isHeld = !replica.isFollowing() && !replica.isEmpty() && !hasShrunk();
    if (isStopped || isHeld || replica.decided() >= Math.max(target, guessedTarget)) {
      endShortage();
      onProgress();
      await(Waiting.IDLE, Long.MAX_VALUE);
      limits.endReceiving(this);
    } else if (!replica.isEmpty()) {
      avoidsEntries =
          !limits.hasRoomForEntries()
              || (!replica.isFollowing() && limits.hasRoomFor(groupBytes, present()));
      long from = avoidsEntries ? 0 : replica.decided() + 1;
      ask(new ReplicaMessage.Pull(request, from, answerSize.entryBytes()));
    } else if (mayReceive()) {
      ask(new ReplicaMessage.Pull(request, 0, answerSize.entryBytes()));
      deadline = askedAt + timeoutNanos / FIRST_ATTEMPTS;
    }
  }

  private boolean mayReceive() {
    boolean isItsTurn = limits.mayReceive(this, replica.isUrgent());
    if (!isItsTurn) {
      await(Waiting.FOR_TURN, Long.MAX_VALUE);
    }
    return isItsTurn;
  }

  @Override
  public void onTurn() {
    pull();
  }

  /// Repeats the last request under the same number, so that a late answer to it counts.
  private void repeat() {
    if (state instanceof Download download) {
      askPiece(download);
    } else {
      askEntries();
    }
  }

  private void ask(ReplicaMessage question) {
    askedAt = clock.getAsLong();
    deadline = askedAt + timeoutNanos;
    replica.send(source(), question);
  }

  /// Whether an answer comes from the member that is asked now. The number of the request or image
  /// is not enough to match an answer: another member may use the same number for another image,
  /// and a request from before a restart may have had the same number.
  private boolean isAsked(ReplicaId from) {
    return !others.isEmpty() && from.equals(source());
  }

  public void onPulled(ReplicaId from, ReplicaMessage.Pulled answer) {
    if (!isAsked(from) || answer.request() != request || state != Waiting.FOR_ANSWER) {
      return;
    }
    target = Math.max(target, answer.decided());
    if (replica.isEmpty()) {
      return; // the source has no state either: the request times out
    }
    long next = replica.decided() + 1;
    var entries = answer.entries().stream().filter(entry -> entry.index() >= next).toList();
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).index() != next + i) {
        return; // a wrong answer: the request times out
      }
    }
    if (entries.isEmpty() && !answer.entries().isEmpty()) {
      pull(); // the replica has got these entries in the meantime
      return;
    }
    if (entries.isEmpty()) {
      // If the source has no later entries, the next member is asked at once. After all members
      // have been asked, the replica waits for the timeout.
      if (answer.decided() < next && ++emptyAnswers < others.size()) {
        askElsewhere();
      }
      return;
    }
    emptyAnswers = 0;
    hasAnswered = true;
    answerSize.onAnswer(
        pulled, clock.getAsLong(), answer.entries().stream().mapToLong(Entry::size).sum());
    limits.endReceiving(this);
    endShortage();
    onProgress();
    replica.onFetched(entries);
    pull();
  }

  public void onOffer(ReplicaId from, ReplicaMessage.Offer offer) {
    if (!isAsked(from)
        || offer.request() != request
        || (state != Waiting.FOR_ANSWER && state != Waiting.FOR_TURN)
        || offer.at().index() <= replica.decided()
        || offer.at().index() < earliestImage
        || !mayReceive()) {
      return;
    }
    if (hasRoom(offer, ImageLimits.Progress.NONE)) {
      var download = new Download(replica.begin(offer), offer, clock.getAsLong());
      report(new ImageEvent.Begun(from, offer.bytes(), need()));
      if (failedImages == 0) {
        onProgress();
      }
      state = download;
      hasAnswered = true;
      retries = 0;
      askPiece(download);
    }
  }

  private void report(ImageEvent event) {
    lacksRoom = event instanceof ImageEvent.NoRoom;
    replica.onImage(event);
  }

  private void endShortage() {
    if (lacksRoom) {
      report(new ImageEvent.NotNeeded());
    }
  }

  private ImageEvent.Need need() {
    if (replica.isEmpty()) {
      return ImageEvent.Need.EMPTY;
    }
    return avoidsEntries ? ImageEvent.Need.DISK_FULL : ImageEvent.Need.ENTRIES_GONE;
  }

  /// Drops the image if the rest of it does not fit on the disk.
  private boolean hasRoom(ReplicaMessage.Offer offer, ImageLimits.Progress progress) {
    long now = clock.getAsLong();
    boolean fits = limits.fits(this, replica.group(), present(), offer.bytes(), progress, now);
    if (!fits) {
      boolean isAlone = !limits.isReceivingOthers();
      pauseImages(ImageLimits.neededBytes(offer.bytes(), progress), "it does not fit");
      if (isAlone) {
        report(limits.shortageOf(neededBytes, present()));
      }
    }
    return fits;
  }

  private void pauseImages(long neededBytes, String why) {
    this.neededBytes = neededBytes;
    onProgress(); // the wait is reported as an image event, not as a failure
    dropInstallation(why);
    limits.endReceiving(this);
    request++; // a new request number makes the replica ignore a repeated offer
    hasAnswered = false;
    retries = 0;
    await(Waiting.FOR_ROOM, clock.getAsLong() + timeoutNanos);
  }

  private void askPiece(Download download) {
    ask(nextPieces(download));
  }

  private ReplicaMessage.PullPiece nextPieces(Download download) {
    int count = answerSize.pieces(download.offer.maxPieces(), download.offer.bytes());
    for (long number = download.nextPiece; number < download.nextPiece + count; number++) {
      if (!download.early.containsKey(number)) {
        download.awaited.putIfAbsent(number, answerSize.onRequest(clock.getAsLong()));
      }
    }
    int bytes = Math.min(answerSize.pieceBytes(count), limits.maxPieceBytes());
    return new ReplicaMessage.PullPiece(download.offer.image(), download.nextPiece, bytes, count);
  }

  public void onImageGone(ReplicaId from, ReplicaMessage.ImageGone gone) {
    if (isAsked(from)
        && state instanceof Download download
        && gone.image() == download.offer.image()
        && !isStoring()) {
      onImageFailed("its sender has cancelled it");
    }
  }

  public void onPiece(ReplicaId from, ReplicaMessage.Piece piece) {
    if (!(state instanceof Download download)
        || !isAsked(from)
        || piece.image() != download.offer.image()) {
      return;
    }
    var asked = download.awaited.remove(piece.number());
    if (asked != null) {
      answerSize.onAnswer(asked, clock.getAsLong(), piece.content().length());
      download.early.put(piece.number(), piece);
      if (download.step == Step.PIECE && piece.number() == download.nextPiece) {
        awaitPiece(download);
      }
    }
  }

  /// Stores the next piece of the image being downloaded if that piece has arrived, and otherwise
  /// waits for it.
  private void awaitPiece(Download download) {
    download.step = Step.PIECE;
    var piece = download.early.remove(download.nextPiece);
    if (piece != null) {
      store(download, piece);
    } else {
      deadline = clock.getAsLong() + timeoutNanos;
    }
  }

  private void store(Download download, ReplicaMessage.Piece piece) {
    var progress =
        new ImageLimits.Progress(
            download.storedBytes - download.memoryOnlyBytes,
            download.bufferedBytes,
            piece.content().length());
    if (!piece.last() && !hasRoom(download.offer, progress)) {
      return;
    }
    download.step = Step.STORAGE;

    download.storedBytes += piece.content().length();
    download.nextPiece++;
    deadline = Long.MAX_VALUE;
    retries = 0;
    long nextAt = limits.onPiece(clock.getAsLong(), piece.content().length());
    if (!piece.last()) {
      askedAt = clock.getAsLong();
      replica.send(source(), nextPieces(download));
    }
    var stored = new StoredPiece(download.installation, piece, limits);
    storage.run(stored, () -> onStored(download, stored, nextAt));
  }

  /// Whether an image of another replica's state is being downloaded or installed to replace this
  /// replica's state.
  public boolean isInstalling() {
    return state instanceof Download || state == Waiting.FOR_SWITCH;
  }

  /// Continues a download after the storage worker has stored a piece of the image.
  ///
  /// @param nextAt the earliest time to ask for the next piece
  private void onStored(Download download, StoredPiece result, long nextAt) {
    download.bufferedBytes = result.bufferedBytes;
    download.memoryOnlyBytes = result.memoryOnlyBytes;
    if (isStopped) {
      dropInstallation(STOPPED);
    } else if (result.state != null && replica.isOfSuccessor(result.state)) {
      // The image comes from an era that has added a newer replica on this node, and is meant for
      // that replica. The node replaces this replica when it learns about that era.
      pauseImages(Long.MAX_VALUE, "it is meant for a newer replica of the group on this node");
    } else if (result.state != null && result.state.applied().index() > replica.decided()) {
      state = Waiting.FOR_SWITCH;
      onProgress();
      long nanos = clock.getAsLong() - download.begunAt;
      report(new ImageEvent.Installed(download.storedBytes, nanos));
      replica.onInstalled(download.installation, result.state);
    } else if (result.damage != null) {
      onImageFailed(result.damage);
    } else if (result.state != null) {
      dropInstallation("this replica has caught up beyond it in the meantime");
      pull();
    } else if (clock.getAsLong() < nextAt) {
      download.step = Step.PACE;
      deadline = nextAt;
    } else {
      awaitPiece(download);
    }
  }

  /// Continues with the entries after an image, once the installed state has replaced the previous
  /// one.
  public void onSwitched() {
    limits.endReceiving(this);
    pull();
  }

  /// Stops catching up, because the group is deleted. An unfinished installation of an image is
  /// dropped as soon as no worker writes to it.
  public void stop() {
    isStopped = true;
    limits.endReceiving(this);
    if (!isStoring()) {
      dropInstallation(STOPPED);
      await(Waiting.IDLE, Long.MAX_VALUE);
    }
  }

  private void dropInstallation(String why) {
    if (state instanceof Download download) {
      download.installation.abandon();
      report(new ImageEvent.Dropped(why));
      await(Waiting.IDLE, Long.MAX_VALUE);
    }
  }
}
