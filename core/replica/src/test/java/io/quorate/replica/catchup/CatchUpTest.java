package io.quorate.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.Disk;
import io.quorate.journal.HeapDisk;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.DiskRoom.Purpose;
import io.quorate.replica.ports.DiskSpace;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CatchUpTest {
  private static final long TIMEOUT = 1_000;
  private static final ReplicaId FIRST = new ReplicaId(1, 1);
  private static final ReplicaId SECOND = new ReplicaId(2, 1);
  private static final ReplicaId THIRD = new ReplicaId(3, 1);

  private final List<String> asked = new ArrayList<>();
  private final List<String> done = new ArrayList<>();
  private final HeapDisk disk = new HeapDisk();

  /// The account of the disk space. Its periodic measurements never finish, as if the reader thread
  /// were busy.
  private final DiskSpace space = new DiskSpace(disk, (_, _) -> {}, 0);

  private final CatchUp catchUp =
      new CatchUp(
          new Target(),
          (task, then) -> {
            task.run();
            then.run();
          },
          new ImageLimits(Long.MAX_VALUE, space),
          List.of(FIRST, SECOND),
          () -> this.now,
          TIMEOUT);

  private final Setbacks setbacks = new Setbacks();
  private boolean isDamaged;
  private long now;
  private long decided;
  private long presentBytes;
  private long bufferLimit;
  private boolean isEmpty;
  private boolean isOfSuccessor;
  private boolean isReceiving;
  private List<ReplicaId> down = List.of();

  private final class Target implements CatchUpTarget {
    @Override
    public int group() {
      return 1;
    }

    @Override
    public long backlogNanos(ReplicaId other) {
      return 0;
    }

    @Override
    public boolean isDown(ReplicaId other) {
      return down.contains(other);
    }

    @Override
    public boolean isReceivingFrom(ReplicaId other) {
      return isReceiving;
    }

    @Override
    public void send(ReplicaId to, ReplicaMessage message) {
      asked.add(
          switch (message) {
            case ReplicaMessage.Pull(long request, long from, _) ->
                "%d: entries from %d, request %d".formatted(to.node(), from, request);
            case ReplicaMessage.PullPiece(long image, long number, _, _) ->
                "%d: piece %d of image %d".formatted(to.node(), number, image);
            default -> throw new AssertionError(message);
          });
    }

    @Override
    public boolean isEmpty() {
      return isEmpty;
    }

    @Override
    public long sizeBytes() {
      return presentBytes;
    }

    @Override
    public boolean isFollowing() {
      return true;
    }

    @Override
    public void onImage(ImageEvent event) {}

    @Override
    public Setbacks setbacks() {
      return setbacks;
    }

    @Override
    public boolean isUrgent() {
      return false;
    }

    @Override
    public long decided() {
      return decided;
    }

    @Override
    public void onFetched(List<Entry> entries) {
      decided = entries.getLast().index();
    }

    @Override
    public StateMachine.Installation begin(ReplicaMessage.Offer offer) {
      done.add("begins");
      return new Installation();
    }

    @Override
    public boolean isOfSuccessor(StateMachine.Durable state) {
      return isOfSuccessor;
    }

    @Override
    public void onInstalled(StateMachine.Installation installation, StateMachine.Durable state) {
      decided = state.applied().index();
      done.add("installed");
      catchUp.onSwitched();
    }
  }

  private final class Installation implements StateMachine.Installation {
    private long bufferedBytes;

    @Override
    public void add(Bytes piece) throws MalformedException {
      if (isDamaged) {
        throw new MalformedException("wrong checksum");
      }
      done.add("adds");
      bufferedBytes += piece.length();
      if (bufferedBytes >= bufferLimit) {
        disk.setSpace(new Disk.Space(disk.space().total(), disk.space().free() - bufferedBytes));
        bufferedBytes = 0;
      }
    }

    @Override
    public long bufferedBytes() {
      return bufferedBytes;
    }

    @Override
    public long memoryOnlyBytes() {
      return 0;
    }

    @Override
    public StateMachine.Durable finish() {
      return new StateMachine.Durable(new Point(9, 1), Bytes.EMPTY);
    }

    @Override
    public String directory() {
      return "2";
    }

    @Override
    public void abandon() {
      done.add("abandons");
    }
  }

  private List<String> asked() {
    var since = List.copyOf(asked);
    asked.clear();
    return since;
  }

  private void waitInVain() {
    now = catchUp.nextDeadline();
    catchUp.tick(now);
  }

  private void offered() {
    catchUp.onBehind(FIRST, 9);
    catchUp.onOffer(FIRST, new ReplicaMessage.Offer(1, 7, 1, new Point(9, 1), 0, 1));
    asked();
  }

  /// Sends an image to a disk of 1,000 kB that has 90 kB of its reserve of 100 kB left.
  private void sendToFullDisk(long offeredBytes, int pieces, int pieceBytes) {
    presentBytes = 900_000;
    disk.setSpace(new Disk.Space(1_000_000, 90_000));
    space.measure();
    catchUp.onBehind(FIRST, 9);
    catchUp.onOffer(FIRST, new ReplicaMessage.Offer(1, 7, 1, new Point(9, 1), offeredBytes, 1));
    var content = Bytes.of(new byte[pieceBytes]);
    for (int number = 0; number < pieces; number++) {
      catchUp.onPiece(FIRST, new ReplicaMessage.Piece(7, number, false, content));
    }
    catchUp.onPiece(FIRST, new ReplicaMessage.Piece(7, pieces, true, Bytes.EMPTY));
  }

  @ParameterizedTest(name = "pieces of {0} bytes, written from {1} bytes on")
  @CsvSource({"1000, 0", "1000, 50000", "50000, 0", "30000, 50000", "100000, 0"})
  void imageThatExceedsItsOfferIsDroppedBeforeTheDiskIsFull(int pieceBytes, long bufferLimit) {
    this.bufferLimit = bufferLimit;

    sendToFullDisk(1_000, 500_000 / pieceBytes, pieceBytes);

    assertThat(disk.space().free())
        .isGreaterThanOrEqualTo(Math.max(0, space.grantOf(Purpose.FLUSHES) - pieceBytes));
    assertThat(done).startsWith("begins").endsWith("abandons");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 25_000, 100_000})
  void imageThatJustFitsIsInstalledWhateverIsBuffered(long bufferLimit) {
    this.bufferLimit = bufferLimit;

    sendToFullDisk(60_000, 6, 10_000);

    assertThat(done).endsWith("installed");
  }

  @Test
  void entriesAreFetchedUntilNoneIsMissing() {
    catchUp.onBehind(SECOND, 2);
    assertThat(asked()).containsExactly("2: entries from 1, request 1");
    catchUp.onPulled(
        SECOND, new ReplicaMessage.Pulled(1, 2, List.of(new Entry(1, 1, new Payload.NoOp()))));
    assertThat(asked()).containsExactly("2: entries from 2, request 2");
    catchUp.onPulled(
        SECOND, new ReplicaMessage.Pulled(2, 2, List.of(new Entry(2, 1, new Payload.NoOp()))));
    assertThat(asked()).isEmpty();
    assertThat(catchUp.isIdle()).isTrue();
  }

  @Test
  void unansweredRequestGoesToAnotherMember() {
    catchUp.onBehind(FIRST, 2);
    waitInVain();
    assertThat(asked())
        .containsExactly("1: entries from 1, request 1", "2: entries from 1, request 2");
  }

  @Test
  void answerThatIsStillArrivingIsAwaited() {
    catchUp.onBehind(FIRST, 2);
    isReceiving = true;
    waitInVain();
    waitInVain();
    assertThat(asked()).containsExactly("1: entries from 1, request 1");
  }

  @Test
  void latePieceIsRequestedAgain() {
    offered();
    catchUp.onPiece(FIRST, new ReplicaMessage.Piece(7, 0, false, Bytes.utf8("x")));
    waitInVain();
    waitInVain();
    assertThat(asked())
        .containsExactly("1: piece 1 of image 7", "1: piece 1 of image 7", "1: piece 1 of image 7");
    assertThat(catchUp.nextDeadline() - now).isEqualTo(TIMEOUT);

    catchUp.onPiece(FIRST, new ReplicaMessage.Piece(7, 1, true, Bytes.EMPTY));
    assertThat(done).containsExactly("begins", "adds", "installed");
    assertThat(catchUp.isIdle()).isTrue();
  }

  /// The node has missed that its replica was removed and added again. The new replica may get an
  /// earlier image, and clients would then see the node's revision fall.
  @Test
  void imageOfAnEraWithASuccessorIsDropped() {
    isOfSuccessor = true;
    offered();
    catchUp.onPiece(FIRST, new ReplicaMessage.Piece(7, 0, true, Bytes.EMPTY));

    assertThat(done).containsExactly("begins", "abandons");
    while (asked.isEmpty()) {
      waitInVain();
    }
    assertThat(now).as("the time of the next request").isEqualTo(5 * TIMEOUT);
  }

  @Test
  void pauseGrowsWithEachDamagedImage() {
    isDamaged = true;
    catchUp.onBehind(FIRST, 9);
    var pauses = new ArrayList<Long>();
    for (int request = 1; request <= 9; request++) {
      var source = request % 2 == 1 ? FIRST : SECOND;
      catchUp.onOffer(source, new ReplicaMessage.Offer(request, 7, 1, new Point(9, 1), 0, 1));
      asked();
      catchUp.onPiece(source, new ReplicaMessage.Piece(7, 0, true, Bytes.utf8("x")));
      long failedAt = now;
      while (asked.isEmpty()) {
        waitInVain();
      }
      pauses.add((now - failedAt) / TIMEOUT);
      assertThat(setbacks.describe(node -> "n" + node)).hasSize(request < 3 ? 0 : 1);
    }

    assertThat(pauses).containsExactly(0L, 1L, 2L, 4L, 8L, 16L, 32L, 64L, 64L);
    assertThat(setbacks.describe(node -> "n" + node))
        .containsExactly(
            "catching up keeps failing: the snapshot transfer from n1 was abandoned: wrong"
                + " checksum");

    isDamaged = false;
    catchUp.onOffer(SECOND, new ReplicaMessage.Offer(10, 7, 1, new Point(9, 1), 0, 1));
    catchUp.onPiece(SECOND, new ReplicaMessage.Piece(7, 0, true, Bytes.utf8("x")));
    assertThat(setbacks.describe(node -> "n" + node)).isEmpty();
  }

  @Test
  void silentMembersAreReported() {
    catchUp.onBehind(FIRST, 9);
    for (int i = 0; i < 3; i++) {
      waitInVain();
    }

    assertThat(setbacks.describe(node -> "n" + node))
        .singleElement()
        .asString()
        .contains("n1 sends neither");
  }

  @Test
  void silentSourceIsGivenUpAfterAllRetries() {
    offered();
    for (int i = 0; i < 16; i++) {
      waitInVain();
    }
    assertThat(asked()).endsWith("2: entries from 1, request 2");
    assertThat(done).containsExactly("begins", "abandons");
  }

  @Test
  void silentSourceIsReplacedByAnActiveMember() {
    offered();
    catchUp.onBehind(SECOND, 9);
    assertThat(asked()).isEmpty();
    waitInVain();
    catchUp.onBehind(FIRST, 9);
    assertThat(asked()).containsExactly("1: piece 0 of image 7");
    catchUp.onBehind(SECOND, 9);
    catchUp.onBehind(SECOND, 9);
    assertThat(asked()).containsExactly("2: entries from 1, request 2");
    assertThat(done).containsExactly("begins", "abandons");
  }

  @Test
  void memberThatIsDownIsAskedOnlyIfAllAre() {
    down = List.of(SECOND);
    catchUp.onBehind(FIRST, 9);
    waitInVain();
    down = List.of(FIRST, SECOND);
    waitInVain();
    assertThat(asked())
        .containsExactly(
            "1: entries from 1, request 1",
            "1: entries from 1, request 2",
            "2: entries from 1, request 3");
  }

  @Test
  void unreachableSourceIsGivenUpImmediately() {
    offered();
    catchUp.onUnreachable(SECOND);
    assertThat(asked()).isEmpty();
    catchUp.onUnreachable(FIRST);
    assertThat(asked()).containsExactly("2: entries from 1, request 2");
    assertThat(done).containsExactly("begins", "abandons");
  }

  @Test
  void answersOfAFormerSourceAreIgnored() {
    offered();
    catchUp.onUnreachable(FIRST);
    catchUp.onOffer(FIRST, new ReplicaMessage.Offer(2, 7, 1, new Point(5, 1), 0, 1));
    catchUp.onOffer(SECOND, new ReplicaMessage.Offer(2, 7, 1, new Point(9, 1), 0, 1));
    assertThat(done).containsExactly("begins", "abandons", "begins");

    // Both members have numbered their images alike.
    catchUp.onPiece(FIRST, new ReplicaMessage.Piece(7, 0, true, Bytes.utf8("x")));
    catchUp.onImageGone(FIRST, new ReplicaMessage.ImageGone(7));
    assertThat(done).containsExactly("begins", "abandons", "begins");
    catchUp.onPiece(SECOND, new ReplicaMessage.Piece(7, 0, true, Bytes.utf8("y")));
    assertThat(done).endsWith("begins", "adds", "installed");
  }

  private static ReplicaMessage.Pulled answer(long request, long decided, long... indexes) {
    var entries =
        Arrays.stream(indexes).mapToObj(i -> new Entry(i, 1, new Payload.NoOp())).toList();
    return new ReplicaMessage.Pulled(request, decided, entries);
  }

  @Test
  void sourceWithoutLaterEntriesIsReplacedImmediatelyButOnce() {
    catchUp.onBehind(FIRST, 3);
    catchUp.onPulled(FIRST, answer(1, 2, 1, 2));
    catchUp.onPulled(FIRST, answer(2, 2));
    catchUp.onPulled(FIRST, answer(3, 2));
    assertThat(asked)
        .containsExactly(
            "1: entries from 1, request 1",
            "1: entries from 3, request 2",
            "2: entries from 3, request 3");
    catchUp.tick(now += TIMEOUT);
    assertThat(asked.getLast()).isEqualTo("1: entries from 3, request 4");
  }

  @Test
  void answeringSourceIsAskedAgain() {
    catchUp.onBehind(FIRST, 9);
    catchUp.onPulled(FIRST, answer(1, 9, 1, 2));
    waitInVain();
    assertThat(asked())
        .containsExactly(
            "1: entries from 1, request 1",
            "1: entries from 3, request 2",
            "1: entries from 3, request 2");
    catchUp.onBehind(SECOND, 9);
    assertThat(asked())
        .as("a member that is not silent")
        .containsExactly("2: entries from 3, request 3");
  }

  @Test
  void answerWithKnownEntriesIsFollowedByTheNextRequest() {
    catchUp.onBehind(FIRST, 9);
    decided = 2; // by the consensus machine
    catchUp.onPulled(FIRST, answer(1, 9, 1, 2));
    assertThat(asked())
        .containsExactly("1: entries from 1, request 1", "1: entries from 3, request 2");
  }

  @Test
  void memberWithMoreEntriesIsAskedNext() {
    var three =
        new CatchUp(
            new Target(),
            (task, then) -> {},
            Limits.ofRate(Long.MAX_VALUE),
            List.of(FIRST, SECOND, THIRD),
            () -> this.now,
            TIMEOUT);
    three.onBehind(FIRST, 1);
    three.onBehind(THIRD, 2);
    three.onPulled(FIRST, answer(1, 1, 1));
    three.onPulled(FIRST, answer(2, 1));
    assertThat(asked)
        .containsExactly(
            "1: entries from 1, request 1",
            "1: entries from 2, request 2",
            "3: entries from 2, request 3");
  }

  @Test
  void emptyReplicaAsksForAnImageAgainSoonAndThenElsewhere() {
    isEmpty = true;
    catchUp.onBehind(FIRST, 5);
    while (now < TIMEOUT) {
      now = catchUp.nextDeadline();
      catchUp.tick(now);
    }
    assertThat(asked)
        .hasSize(11)
        .endsWith("1: entries from 0, request 1", "2: entries from 0, request 2");
  }
}
