package io.quorate.simulation.world;

import io.quorate.base.Codec;
import io.quorate.consensus.Consensus;
import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Standing;
import io.quorate.consensus.Status;
import io.quorate.simulation.checks.Emission;
import java.util.ArrayList;
import java.util.List;

/// Wraps a protocol so that observers see the inputs and effects of every step before the replica
/// does. The protocol code is the real one.
final class ObservedProtocol implements Protocol {
  /// Observes one member's protocol machine.
  interface Observer {
    /// Called when a protocol machine starts or restarts, with its decided prefix and its journal
    /// records.
    void onStart(Era era, Point decided, List<JournalRecord> records);

    /// Called after a step of the protocol machine, before its effects are carried out. The node
    /// may crash while it carries them out.
    void onStep(List<Input> inputs, List<Emission> emissions, Status after);

    /// Called after each step, with the time until the protocol machine acts without an input. See
    /// [io.quorate.simulation.checks.Onlooker#onDeadline].
    default void onDeadline(long nanos) {}
  }

  private final Protocol protocol;
  private final Observer observer;

  ObservedProtocol(Protocol protocol, Observer observer) {
    this.protocol = protocol;
    this.observer = observer;
  }

  @Override
  public String name() {
    return protocol.name();
  }

  @Override
  public boolean supportsLeaderlessReads() {
    return protocol.supportsLeaderlessReads();
  }

  @Override
  public void requirePossible(Era era) {
    protocol.requirePossible(era);
  }

  @Override
  public Consensus enter(Era era, Self self) {
    observer.onStart(era, new Point(era.base(), 0), List.of());
    var backlogs = new GrantedBacklogs(self.links());
    return new Observed(protocol.enter(era, backlogs.within(self)), backlogs);
  }

  @Override
  public Consensus restore(Era era, Self self, Point decided, List<JournalRecord> records) {
    observer.onStart(era, decided, List.copyOf(records));
    var backlogs = new GrantedBacklogs(self.links());
    return new Observed(protocol.restore(era, backlogs.within(self), decided, records), backlogs);
  }

  @Override
  public Codec<Message> messages() {
    return protocol.messages();
  }

  @Override
  public Codec<JournalRecord> records() {
    return protocol.records();
  }

  private final class Observed implements Consensus {
    private final Consensus machine;
    private final GrantedBacklogs backlogs;

    Observed(Consensus machine, GrantedBacklogs backlogs) {
      this.backlogs = backlogs;
      this.machine = machine;
    }

    @Override
    public void step(long now, List<Input> inputs, Effects out) {
      var recorder = new Recorder();
      var seen = List.copyOf(inputs);
      backlogs.onStep(now);
      machine.step(now, inputs, recorder);
      observer.onStep(seen, recorder.emissions, backlogs.deductFromSilence(machine.status()));
      long deadline = machine.nextDeadline();
      observer.onDeadline(deadline == Long.MAX_VALUE ? deadline : Math.max(deadline, now) - now);
      recorder.emissions.forEach(emission -> pass(emission, out));
    }

    @Override
    public long nextDeadline() {
      return machine.nextDeadline();
    }

    @Override
    public List<JournalRecord> checkpoint() {
      return machine.checkpoint();
    }

    @Override
    public long undecidedBytes() {
      return machine.undecidedBytes();
    }

    @Override
    public void limitWindow(long bytes) {
      machine.limitWindow(bytes);
    }

    @Override
    public Status status() {
      return machine.status();
    }

    @Override
    public Standing standing() {
      return machine.standing();
    }

    @Override
    public void mark(long index) {
      machine.mark(index);
    }
  }

  private static void pass(Emission emission, Effects out) {
    switch (emission) {
      case Emission.Journaled(var record) -> out.journal(record);
      case Emission.Sent(var to, var message) -> out.send(to, message);
      case Emission.SentDurably(var to, var message) -> out.sendDurably(to, message);
      case Emission.Decided(var entries) -> out.decided(entries);
      case Emission.Refused(var payload, var why) -> out.refused(payload, why);
      case Emission.ReadReady(var id, long index) -> out.readReady(id, index);
      case Emission.ReadLost(var id) -> out.readLost(id);
      case Emission.Behind(var hint, long atLeast) -> out.behind(hint, atLeast);
      case Emission.Led(var now) -> out.leadership(now);
      case Emission.Reported(var event) -> out.report(event);
    }
  }

  private static final class Recorder implements Effects {
    final List<Emission> emissions = new ArrayList<>();

    @Override
    public void journal(JournalRecord record) {
      emissions.add(new Emission.Journaled(record));
    }

    @Override
    public void send(ReplicaId to, Message.Notice message) {
      emissions.add(new Emission.Sent(to, message));
    }

    @Override
    public void sendDurably(ReplicaId to, Message message) {
      emissions.add(new Emission.SentDurably(to, message));
    }

    @Override
    public void decided(List<Entry> next) {
      emissions.add(new Emission.Decided(List.copyOf(next)));
    }

    @Override
    public void refused(Payload payload, Refusal why) {
      emissions.add(new Emission.Refused(payload, why));
    }

    @Override
    public void readReady(ReadId id, long index) {
      emissions.add(new Emission.ReadReady(id, index));
    }

    @Override
    public void readLost(ReadId id) {
      emissions.add(new Emission.ReadLost(id));
    }

    @Override
    public void behind(ReplicaId hint, long atLeast) {
      emissions.add(new Emission.Behind(hint, atLeast));
    }

    @Override
    public void leadership(Leadership now) {
      emissions.add(new Emission.Led(now));
    }

    @Override
    public void report(ElectionEvent event) {
      emissions.add(new Emission.Reported(event));
    }
  }
}
