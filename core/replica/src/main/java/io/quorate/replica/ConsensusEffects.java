package io.quorate.replica;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.apply.Applier;
import io.quorate.replica.apply.OrderedBatches;
import io.quorate.replica.catchup.CatchUp;
import io.quorate.replica.log.ReplicaLog;
import io.quorate.replica.messages.DurabilityGate;
import io.quorate.replica.ports.ReplicaListener;
import java.util.List;

/// Carries out what a consensus machine asks for during its step. A machine that has decided a
/// stop-sign no longer reports leaders or elections.
record ConsensusEffects(
    Participation replica,
    ReplicaLog log,
    DurabilityGate gate,
    Applier<?> applier,
    CatchUp catchUp,
    EraChange eraChange,
    OrderedBatches ordered,
    OriginCounting counting,
    ReplicaListener<?> listener)
    implements Effects {
  @Override
  public void journal(JournalRecord record) {
    log.writeRecord(replica.consensus(), record);
    applier.expect(record.entries());
    counting.onJournaled(record.entries());
  }

  @Override
  public void send(ReplicaId to, Message.Notice message) {
    gate.notifyAfter(log.lastHardStateFrame(), to, message);
  }

  @Override
  public void sendDurably(ReplicaId to, Message message) {
    gate.sendAfter(log.lastRecordFrame(), to, message);
  }

  @Override
  public void decided(List<Entry> next) {
    eraChange.onDecided(next);
    counting.onDecided(next.getLast().index());
  }

  @Override
  public void refused(Payload payload, Refusal why) {
    if (payload instanceof Payload.Batch batch) {
      ordered.onRefused(batch.id());
      listener.onRefused(batch.id(), why);
    }
  }

  @Override
  public void readReady(ReadId readId, long readIndex) {
    listener.onReadReady(readId, readIndex);
  }

  @Override
  public void readLost(ReadId readId) {
    listener.onReadLost(readId);
  }

  @Override
  public void behind(ReplicaId hint, long atLeast) {
    catchUp.onBehind(hint, atLeast);
  }

  @Override
  public void leadership(Leadership now) {
    if (!eraChange.isEnding()) {
      replica.onLeadership(now);
    }
  }

  @Override
  public void report(ElectionEvent event) {
    if (!eraChange.isEnding()) {
      listener.onElectionEvent(event);
    }
  }
}
