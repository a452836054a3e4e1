package io.quorate.replica.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.log.EntryIndex;
import io.quorate.replica.ports.Commands;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.ReplicaListener;
import io.quorate.replica.ports.SharedBudget;
import io.quorate.replica.ports.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ApplierTest {
  private static final ReplicaId SELF = new ReplicaId(1, 1);
  private static final Era ERA = Era.first("raft", List.of(SELF));

  /// A state machine with slow storage: it is never ready, and calls back later.
  private final SlowMachine machine = new SlowMachine();

  private final Applier<String> applier = start();
  private final EntryIndex index = new EntryIndex();

  private Applier<String> start() {
    return new Applier<>(
        machine, SELF, 1, () -> ERA, () -> 0, new SharedBudget(1 << 20).part(), new Silent());
  }

  @Test
  void batchOfAnInstalledImageCannotTakeEffectAgain() {
    applier.onInstalled(new StateMachine.Durable(new Point(1, 1), kept(1)));

    assertThat(applier.mayTakeEffect(new BatchId(SELF, 1, 1))).isFalse();
    assertThat(applier.mayTakeEffect(new BatchId(SELF, 1, 2))).isTrue();
  }

  @Test
  void batchFromBeforeARestartCannotTakeEffectAgain() {
    machine.durable = new StateMachine.Durable(new Point(1, 1), kept(1));
    var restarted = start();

    assertThat(restarted.mayTakeEffect(new BatchId(SELF, 1, 1))).isFalse();
    assertThat(restarted.mayTakeEffect(new BatchId(SELF, 1, 2))).isTrue();
  }

  /// A replaced state may still call back. This must not affect the state that replaced it.
  @Test
  void callbackOfAReplacedStateIsIgnored() {
    decided(1);
    apply();
    var ofReplaced = machine.asked.getFirst();

    applier.onInstalled(new StateMachine.Durable(new Point(1, 1), kept(1)));
    decided(2);
    apply();
    assertThat(machine.asked).hasSize(2);

    ofReplaced.run();
    assertThat(canApply()).isFalse();
    machine.asked.getLast().run();
    assertThat(canApply()).isTrue();
  }

  @Test
  void repeatedCallbackIsIgnored() {
    decided(1);
    apply();
    machine.asked.getFirst().run();
    apply();
    assertThat(machine.asked).hasSize(2);

    machine.asked.getFirst().run();
    assertThat(canApply()).isFalse();
  }

  private void decided(long at) {
    var commands = Commands.join(List.of(Bytes.of(new byte[] {1})));
    var entry = new Entry(at, 1, new Payload.Batch(new BatchId(SELF, 1, at), commands));
    index.put(List.of(entry), at);
    applier.onDecided(List.of(entry), ERA);
  }

  private void apply() {
    applier.apply(index, Long.MAX_VALUE, 1);
  }

  private boolean canApply() {
    return applier.canApply(index, Long.MAX_VALUE);
  }

  private static Bytes kept(long number) {
    var windows = new BatchWindows();
    windows.add(new BatchId(SELF, 1, number));
    return new ReplicaMetadata(ERA, windows).encode();
  }

  private static final class SlowMachine implements StateMachine<String> {
    @Override
    public long sizeBytes() {
      return 0;
    }

    final List<Runnable> asked = new ArrayList<>();
    Durable durable = Durable.NOTHING;

    @Override
    public Durable durableState() {
      return durable;
    }

    @Override
    public boolean isReady(Iterable<Bytes> commands, boolean responseNeeded, Runnable whenReady) {
      asked.add(whenReady);
      return false;
    }

    @Override
    public String apply(Bytes command, boolean responseNeeded) {
      throw new AssertionError("applied without being ready");
    }

    @Override
    public void onEntryApplied(Point point, Supplier<Bytes> metadata) {
      throw new AssertionError("applied without being ready");
    }

    @Override
    public void makeDurable(Runnable done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void image(Consumer<Image> taken) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Installation install(String directory) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void switchTo(Installation installed) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void deleteRemains() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long origin() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long featureLevel() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void expect(Iterable<Bytes> commands) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean hasRoom(Bytes next, boolean responseNeeded, Runnable whenReady) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isPreparing() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isFlushed() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void flush() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean maySleep() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void delete() {}

    @Override
    public void close() {}
  }

  private static final class Silent implements ReplicaListener<String> {
    @Override
    public boolean isIdle() {
      return true;
    }

    @Override
    public void onEra(Era era) {}

    @Override
    public void onImage(ImageEvent event) {}

    @Override
    public void onSleepChange() {}

    @Override
    public void onMemberNeeded(ReplicaId member) {}

    @Override
    public void onApplied(BatchId id, List<@Nullable String> results) {}

    @Override
    public void onRefused(BatchId id, Refusal why) {}

    @Override
    public void onReadReady(ReadId id, long at) {}

    @Override
    public void onReadLost(ReadId id) {}

    @Override
    public void onLeadership(Leadership now) {}

    @Override
    public void onElectionEvent(ElectionEvent event) {}

    @Override
    public void onInstalled(Predicate<BatchId> mayTakeEffect) {}

    @Override
    public void onProgress() {}
  }
}
