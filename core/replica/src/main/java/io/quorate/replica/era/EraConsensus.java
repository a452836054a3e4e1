package io.quorate.replica.era;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Consensus;
import io.quorate.consensus.Effects;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Standing;
import io.quorate.consensus.Status;
import io.quorate.replica.messages.ReplicaMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One era's consensus machine on this replica, and the inputs that wait for its next step.
///
/// Holds everything that belongs to the era alone: a new era replaces this object as a whole.
public final class EraConsensus {
  /// The most bytes of messages and proposals that may wait for the next step. They pile up because
  /// no step takes place while a slow disk still writes fetched entries. Messages beyond the limit
  /// are dropped, as if the network had lost them.
  private static final long MAX_INPUT_BYTES = 64 << 20;

  /// Stands in for the consensus machine until the era is entered.
  private static final Consensus NOT_ENTERED =
      new Consensus() {
        @Override
        public void step(long now, List<Input> inputs, Effects out) {
          throw new IllegalStateException("the era has not been entered");
        }

        @Override
        public long nextDeadline() {
          return Long.MIN_VALUE;
        }

        @Override
        public List<JournalRecord> checkpoint() {
          return List.of();
        }

        @Override
        public long undecidedBytes() {
          return 0;
        }

        @Override
        public void limitWindow(long bytes) {}

        @Override
        public Status status() {
          return new Status("waiting", "", Leadership.NONE, 0, 0, List.of());
        }

        @Override
        public Standing standing() {
          throw new IllegalStateException("the era has not been entered");
        }

        @Override
        public void mark(long index) {}
      };

  private final Era era;
  private final Protocol protocol;
  private final Self self;

  private Consensus consensus = NOT_ENTERED;
  private List<Input> inputs = new ArrayList<>();
  private List<Input> spareInputs = new ArrayList<>();
  private long inputBytes;

  /// How long the replica has slept in this era. The machine's clock stood still meanwhile.
  private long sleptNanos;

  private @Nullable Point caughtUp;
  private boolean isImpaired;

  /// The nodes whose hosts have been reported to the consensus machine as silent.
  private SortedSet<Long> silent = Collections.emptySortedSet();

  /// Creates the holder for an era that the replica has not entered yet.
  public EraConsensus(Era era, Function<String, Protocol> protocols, Self self) {
    require(
        era.featureLevel() <= FeatureLevel.UNDERSTOOD,
        "era %d needs feature level %d, but this version supports only up to %d: install a newer"
            + " version",
        era.number(),
        era.featureLevel(),
        FeatureLevel.UNDERSTOOD);
    this.era = era;
    this.protocol = protocols.apply(era.protocol());
    this.self = self;
  }

  public Era era() {
    return era;
  }

  public Protocol protocol() {
    return protocol;
  }

  boolean hasEntered() {
    return consensus != NOT_ENTERED;
  }

  public boolean isMember() {
    return era.isMember(self.id());
  }

  /// Creates the consensus machine when the replica takes part in the era for the first time. The
  /// era's first leader may lead without an election only if its log ends at the era's base.
  ///
  /// @param decided the last entry that is decided and held here
  public void enter(Point decided) {
    if (decided.index() == era.base()) {
      consensus = protocol.enter(era, self);
    } else {
      restore(decided, List.of());
    }
  }

  /// Creates the consensus machine from the decided position and the journaled records, as after a
  /// restart.
  ///
  /// @param decided the last entry that is decided and held here
  /// @param records the machine's journal records since its last checkpoint
  public void restore(Point decided, List<JournalRecord> records) {
    // Terms of different eras are never compared, so the stop-sign's term counts as 0.
    var point = decided.index() == era.base() ? new Point(era.base(), 0) : decided;
    consensus = protocol.restore(era, self, point, records);
  }

  public void add(Input input) {
    inputs.add(input);
  }

  /// Queues a batch to be proposed in the next step.
  ///
  /// @return false if the batch was not queued, because too many bytes are waiting already
  public boolean propose(Payload.Batch batch) {
    boolean accepted = reserve(batch.size());
    if (accepted) {
      inputs.add(new Input.Propose(batch));
    }
    return accepted;
  }

  /// Decodes a consensus message and queues it for the next step. The message is dropped if too
  /// many bytes are waiting already.
  ///
  /// @throws MalformedException if the bytes are not a message of the era's protocol
  public void receive(ReplicaId from, Bytes message) throws MalformedException {
    if (reserve(message.length())) {
      inputs.add(new Input.Received(from, protocol.messages().decode(message)));
    }
  }

  private boolean reserve(int bytes) {
    boolean fits = inputBytes + bytes <= MAX_INPUT_BYTES;
    inputBytes += fits ? bytes : 0;
    return fits;
  }

  /// Notes that the entries up to `decided` were fetched from another replica. The consensus
  /// machine gets this input in its next step, by which time the entries are durable.
  public void onCaughtUp(Point decided) {
    caughtUp = hasEntered() ? decided : null;
  }

  /// Whether the machine currently treats this replica's disk or storage as hanging.
  public boolean isImpaired() {
    return isImpaired;
  }

  public void onImpaired(boolean impaired) {
    isImpaired = impaired;
    inputs.addFirst(new Input.Impaired(impaired));
  }

  public boolean knowsSilent(SortedSet<Long> nodes) {
    return silent.equals(nodes);
  }

  /// Tells the machine which members have fallen silent, and which are heard again.
  public void onSilent(SortedSet<Long> nodes) {
    for (var member : era.members()) {
      boolean isSilent = nodes.contains(member.node());
      if (isSilent != silent.contains(member.node()) && isMember()) {
        var suspicion = isSilent ? Input.Suspicion.SILENT : Input.Suspicion.WITHDRAWN;
        inputs.addFirst(new Input.Suspect(member, suspicion));
      }
    }
    silent = nodes;
  }

  public boolean wantsStep(long now) {
    return !inputs.isEmpty() || caughtUp != null || now >= nextDeadline();
  }

  /// Steps the machine once with all inputs.
  public void step(long now, Effects effects) {
    if (caughtUp != null) {
      inputs.addFirst(new Input.CaughtUp(caughtUp));
      caughtUp = null;
    }
    var taken = inputs;
    inputs = spareInputs;
    spareInputs = taken;
    inputBytes = 0;
    consensus.step(now - sleptNanos, taken, effects);
    taken.clear();
  }

  public long nextDeadline() {
    long deadline = consensus.nextDeadline();
    boolean isTime = deadline != Long.MIN_VALUE && deadline != Long.MAX_VALUE;
    return isTime ? deadline + sleptNanos : deadline;
  }

  /// Subtracts a duration from the consensus machine's clock, so that its timers do not advance.
  /// The replica has slept for that time, or has waited for slow disks.
  public void onSlept(long nanos) {
    sleptNanos += nanos;
  }

  public List<JournalRecord> checkpoint() {
    return consensus.checkpoint();
  }

  public long undecidedBytes() {
    return consensus.undecidedBytes();
  }

  public void limitWindow(long bytes) {
    consensus.limitWindow(bytes);
  }

  public Status status() {
    return consensus.status();
  }

  public Standing standing() {
    return consensus.standing();
  }

  public void mark(long index) {
    consensus.mark(index);
  }

  /// Writes a message as other replicas [receive] it.
  public void write(Message message, WireWriter out) {
    out.u8(ReplicaMessage.OF_MACHINE);
    out.varint(era.number());
    protocol.messages().write(message, out);
  }
}
