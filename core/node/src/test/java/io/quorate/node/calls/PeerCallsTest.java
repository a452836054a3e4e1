package io.quorate.node.calls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Self;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Two nodes on a network that loses, repeats and reorders segments.
class PeerCallsTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final Bytes PUT = Bytes.utf8("put");

  private record Event(long at, long order, Runnable action) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private final Random random = new Random(1);
  private final Peer caller = new Peer(1);
  private final Peer callee = new Peer(2);

  /// All segments that the caller has sent.
  private final List<Segment> recorded = new ArrayList<>();

  private long now;
  private long order;
  private double loss;
  private double repetition;

  private static final class Inbox implements Call.Receiver {
    final List<Bytes> messages = new ArrayList<>();
    boolean isClosed;

    @Override
    public void onMessage(Bytes message) {
      assertThat(isClosed).isFalse();
      messages.add(message);
    }

    @Override
    public void onClosed() {
      assertThat(isClosed).isFalse();
      isClosed = true;
    }
  }

  private final class Peer implements PeerCalls.Links {
    final long id;
    final List<Inbox> inboxes = new ArrayList<>();
    final List<Call> accepted = new ArrayList<>();
    long incarnation;
    PeerCalls calls = start();

    Peer(long id) {
      this.id = id;
    }

    PeerCalls start() {
      incarnation++;
      calls = new PeerCalls(this);
      calls.acceptWith(call -> {
        accepted.add(call);
        inboxes.add(new Inbox());
        return inboxes.getLast();
      });
      return calls;
    }

    private Peer other() {
      return id == 1 ? callee : caller;
    }

    @Override
    public long underWayNanos(long node) {
      return 0;
    }

    @Override
    public long incarnation() {
      return incarnation;
    }

    @Override
    public OptionalLong incarnationOf(long node) {
      return OptionalLong.of(other().incarnation);
    }

    @Override
    public void send(long node, Segment segment) {
      if (id == 1) {
        recorded.add(segment);
      }
      var bytes = Segment.CODEC.encode(segment);
      do {
        if (random.nextDouble() >= loss) {
          at(now + random.nextLong(20 * MILLISECOND), () -> other().receive(bytes));
        }
      } while (random.nextDouble() < repetition);
    }

    private void receive(Bytes bytes) {
      try {
        calls.onSegment(other().id, Segment.CODEC.decode(bytes));
      } catch (MalformedException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public Self.Timing timing() {
      return new Self.Timing(SECOND / 10, SECOND);
    }

    @Override
    public void after(long delayNanos, Runnable action) {
      long life = incarnation;
      at(
          now + delayNanos,
          () -> {
            if (life == incarnation) {
              action.run();
            }
          });
    }
  }

  private void at(long time, Runnable action) {
    events.add(new Event(time, order++, action));
  }

  private void run(long nanos) {
    long end = now + nanos;
    while (!events.isEmpty() && events.peek().at <= end) {
      var next = events.remove();
      now = next.at;
      next.action.run();
    }
    now = end;
  }

  private Call open(Inbox inbox) {
    return requireNonNull(caller.calls.open(callee.id, inbox));
  }

  private Bytes randomBytes(int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.of(bytes);
  }

  private void repeatAllSegments() {
    List.copyOf(recorded).forEach(segment -> callee.calls.onSegment(caller.id, segment));
    run(5 * SECOND);
  }

  static IntStream seeds() {
    return IntStream.range(0, 20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void messagesArriveOnceAndInOrder(int seed) {
    random.setSeed(seed);
    loss = 0.2;
    repetition = 0.2;
    var sizes = List.of(0, 1, CallChannel.PIECE_BYTES, CallChannel.PIECE_BYTES + 1, 700_000);
    var sent = new ArrayList<List<Bytes>>();
    for (int number = 0; number < 4; number++) {
      var messages = new ArrayList<>(List.of(Bytes.utf8("call " + number)));
      random.ints(5, 0, sizes.size()).forEach(at -> messages.add(randomBytes(sizes.get(at))));
      var call = open(new Inbox());
      messages.forEach(call::send);
      call.close();
      sent.add(messages);
      run(random.nextLong(SECOND));
    }
    run(60 * SECOND);

    assertThat(callee.inboxes.stream().map(inbox -> inbox.messages).toList()).isEqualTo(sent);
    assertThat(callee.inboxes).allMatch(inbox -> inbox.isClosed);
    assertThat(events).as("the timers of idle nodes").isEmpty();
  }

  @Test
  void repeatedSegmentsOpenNoCallAgain() {
    for (int number = 0; number < 2; number++) {
      var call = open(new Inbox());
      call.send(PUT);
      call.close();
      run(5 * SECOND);
    }
    repeatAllSegments();
    callee.calls.onLinkBroken(caller.id);
    repeatAllSegments();
    assertThat(callee.inboxes).hasSize(2);
  }

  @Test
  void restartedNodeTakesNoCallOfItsEarlierLife() {
    var answers = new Inbox();
    open(answers).send(PUT);
    run(SECOND);
    callee.start();
    repeatAllSegments();
    assertThat(callee.inboxes).hasSize(1);
    assertThat(answers.isClosed).isTrue();

    open(new Inbox()).send(PUT);
    run(SECOND);
    assertThat(callee.inboxes).hasSize(2);
  }

  @Test
  void idleCallLastsUntilTheOtherNodeFallsSilent() {
    var answers = new Inbox();
    open(answers).send(PUT);
    run(60 * SECOND);
    callee.accepted.getFirst().send(PUT);
    run(SECOND);
    assertThat(answers.messages).containsExactly(PUT);
    assertThat(answers.isClosed).isFalse();

    loss = 1;
    run(3 * SECOND);
    assertThat(answers.isClosed).isTrue();
    assertThat(callee.inboxes.getFirst().isClosed).isTrue();
  }

  @Test
  void largeMessageNeitherFloodsTheLinkNorHoldsUpOtherCalls() {
    var large = open(new Inbox());
    large.send(randomBytes(20 << 20));
    open(new Inbox()).send(PUT);
    assertThat(recorded).hasSize(CallChannel.WINDOW_BYTES / CallChannel.PIECE_BYTES);

    run(SECOND / 10);
    assertThat(callee.inboxes.getFirst().messages).isEmpty();
    assertThat(callee.inboxes.getLast().messages).containsExactly(PUT);
    run(5 * SECOND);
    assertThat(callee.inboxes.getFirst().messages).hasSize(1);
    assertThat(large.backlogBytes()).isZero();
  }
}
