package io.quorate.replica;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Era;
import io.quorate.consensus.Protocol;
import io.quorate.replica.apply.Applier;
import io.quorate.replica.apply.ReplicaMetadata;
import io.quorate.replica.catchup.CatchUp;
import io.quorate.replica.log.JournalItems;
import io.quorate.replica.log.ReplicaLog;
import io.quorate.replica.messages.DurabilityGate;
import io.quorate.replica.ports.StateMachine;
import java.util.function.Function;

/// Replaces the state of a replica by an image that [CatchUp] has installed beside it. The journal
/// records the image first, and the switch waits until that is durable.
record ImageSwitch(
    Participation replica,
    Function<String, Protocol> protocols,
    StateMachine<?> stateMachine,
    ReplicaLog log,
    DurabilityGate gate,
    Applier<?> applier,
    CatchUp catchUp,
    EraChange eraChange) {

  void onInstalled(StateMachine.Installation installation, StateMachine.Durable state) {
    var imageEra = ReplicaMetadata.of(state).era();
    var installed = new JournalItems.Installed(state.applied(), imageEra, installation.directory());
    long frame = log.writeInstalled(installed);
    if (isOtherEra(imageEra)) {
      log.writeEraOf(installed, protocols.apply(imageEra.protocol()));
    }
    gate.stepAfter(frame);
    gate.runAfter(frame, () -> switchState(installation, state, imageEra));
  }

  private boolean isOtherEra(Era ofImage) {
    return !replica.hasBegun() || ofImage.number() != replica.era().number();
  }

  private void switchState(
      StateMachine.Installation installation, StateMachine.Durable state, Era imageEra) {
    var point = state.applied();
    require(
        point.index() > applier.decided().index(),
        "installed %s behind %s",
        point,
        applier.decided());
    stateMachine.switchTo(installation);
    log.onInstalled(point, installation.directory());
    boolean isOtherEra = isOtherEra(imageEra);
    if (isOtherEra) {
      eraChange.moveTo(imageEra);
    }
    applier.onInstalled(state);
    replica.consensus().onCaughtUp(point);
    if (isOtherEra) {
      replica.reportEra(applier.decided().index());
    }
    catchUp.onSwitched();
  }
}
