package io.quorate.simulation.experiment;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Input;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Status;
import io.quorate.node.Node;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.Emission;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Counts messages, forced writes and changes of leadership in a cluster. Checks no invariants.
final class Tally implements Checker {
  // These constants identify layers and kinds of messages in the wire format.
  private static final int REPLICA_LAYER = 1;
  private static final int OF_MACHINE = 1;

  static final long NEVER = Long.MAX_VALUE;

  private final Codec<Message> codec;
  private final LongSupplier now;

  private long messages;
  private long bytes;
  private long flushes;
  private final Map<Long, Testbed.Traffic> byNode = new TreeMap<>();

  /// The kinds of messages sent between [#learnUsualKinds()] and [#expectNewKinds()].
  private final TreeSet<String> usual = new TreeSet<>();

  private boolean expectsNewKinds;
  private long newKindAt = NEVER;
  private long ledDecisionAt = NEVER;

  private record Leader(long term, long node) implements Comparable<Leader> {
    @Override
    public int compareTo(Leader other) {
      int byTerm = Long.compareUnsigned(term, other.term);
      return byTerm != 0 ? byTerm : Long.compareUnsigned(node, other.node);
    }
  }

  private final TreeSet<Leader> leaderships = new TreeSet<>();
  private final TreeSet<Long> terms = new TreeSet<>();
  private @Nullable BiConsumer<String, Bytes> frameListener;

  /// Creates a tally for a cluster that runs the given protocol.
  ///
  /// @param now the virtual clock, in nanoseconds
  Tally(Protocol protocol, LongSupplier now) {
    this.codec = protocol.messages();
    this.now = now;
  }

  Testbed.Traffic traffic() {
    return new Testbed.Traffic(messages, bytes, flushes);
  }

  /// Returns the traffic of one node. A message counts for its sender and for its receiver.
  Testbed.Traffic trafficOf(long node) {
    return byNode.getOrDefault(node, Testbed.Traffic.NONE);
  }

  /// Returns how often a node has become the leader so far.

  int leaderships() {
    return leaderships.size();
  }

  /// The number of terms that any node entered.
  int terms() {
    return terms.size();
  }

  /// Starts to record the kinds of messages that are sent under a stable leader.
  void learnUsualKinds() {
    usual.clear();
  }

  /// Starts to watch for the first message of a kind that [#learnUsualKinds()] has not recorded,
  /// and for the first decision of a leader after that message.
  void expectNewKinds() {
    expectsNewKinds = true;
  }

  /// Returns the time of the first message of a kind that [#learnUsualKinds()] has not recorded, or
  /// [#NEVER].
  long newKindAt() {
    return newKindAt;
  }

  /// Returns the time of a leader's first decision since [#newKindAt()], or [#NEVER].
  long ledDecisionAt() {
    return ledDecisionAt;
  }

  @Override
  public Checker ofGroup(int number) {
    return number == Node.DEFAULT_GROUP ? this : NONE;
  }

  @Override
  public void onStep(long node, List<Input> inputs, List<Emission> emissions, Status after) {
    terms.add(after.leadership().term());
    boolean leads = isLedBy(node, after.leadership());
    if (leads) {
      leaderships.add(new Leader(after.leadership().term(), node));
    }
    if (leads
        && newKindAt != NEVER
        && ledDecisionAt == NEVER
        && emissions.stream().anyMatch(each -> each instanceof Emission.Decided)) {
      ledDecisionAt = now.getAsLong();
    }
  }

  private static boolean isLedBy(long node, Leadership now) {
    var leader = now.leader();
    return leader != null && leader.node() == node;
  }

  @Override
  public void onDurable(long node, Bytes frame) {
    flushes++;
    byNode.merge(node, new Testbed.Traffic(0, 0, 1), Testbed.Traffic::plus);
  }

  void onFrame(BiConsumer<String, Bytes> listener) {
    frameListener = listener;
  }

  @Override
  public void onSent(long from, long to, Bytes frame) {
    if (frameListener != null) {
      frameListener.accept("%x to %x".formatted(from, to), frame);
    }
    bytes += frame.length();
    long before = messages;
    try {
      var in = new WireReader(frame.from(4));
      while (in.remaining() > 0) {
        messages++;
        message(new WireReader(in.raw(in.u32())));
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a node sent an unreadable message", e);
    }
    var sent = new Testbed.Traffic(messages - before, frame.length(), 0);
    byNode.merge(from, sent, Testbed.Traffic::plus);
    byNode.merge(to, sent, Testbed.Traffic::plus);
  }

  private void message(WireReader in) throws MalformedException {
    long group = in.count();
    in.count();
    in.count();
    if (group != Node.DEFAULT_GROUP || in.u8() != REPLICA_LAYER || in.u8() != OF_MACHINE) {
      return;
    }
    in.count();
    var kind = codec.decode(in.raw(in.remaining())).getClass().getName();
    if (!expectsNewKinds) {
      usual.add(kind);
    } else if (newKindAt == NEVER && !usual.contains(kind)) {
      newKindAt = now.getAsLong();
    }
  }
}
