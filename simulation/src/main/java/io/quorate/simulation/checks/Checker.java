package io.quorate.simulation.checks;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Status;
import io.quorate.node.Group;
import io.quorate.store.cluster.directory.ClusterPlan;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// Observes all events of a world and throws a [ViolationException] if an invariant is violated.
/// Unlike a node, it knows the whole world and the true order of events.
public interface Checker {
  /// A checker that checks nothing.
  Checker NONE = new Checker() {};

  /// The checker for the starts and steps of a group's protocol machines.
  default Checker ofGroup(int number) {
    return NONE;
  }

  /// Called when a node's protocol machine starts or restarts.
  default void onStart(long node, Era era, Point decided, List<JournalRecord> records) {}

  /// Announces the true time of the next reported step. A node's time is ahead of the world's
  /// during a blocking flush, so this time may be earlier than that of the previous step.
  default void onStepTime(long node, long trueTime) {}

  /// Called when a node's protocol machine has completed a step, before the step's effects are
  /// carried out.
  default void onStep(long node, List<Input> inputs, List<Emission> emissions, Status after) {}

  /// Called when a journal frame has become durable at a node.
  default void onDurable(long node, Bytes frame) {}

  /// Called when a node has crashed. Data that were not forced and that the disk lost are gone. The
  /// journal frames that survive have already been reported as durable.
  default void onCrash(long node) {}

  /// Called when a node has lost its data, because its disk was replaced or is damaged.
  default void onDataLost(long node) {}

  /// Called when a node has put a frame on the network.
  default void onSent(long from, long to, Bytes frame) {}

  /// Called when a node has ended a turn of its loop for its replica of `group`.
  ///
  /// @param digest hashes the replica's state; empty if the state contains a partly applied entry
  default void onTurn(long node, long trueTime, Group<?> group, Supplier<OptionalLong> digest) {}

  /// Reports the cluster plan that a node holds after a turn of its loop, in a cluster that uses
  /// placement.
  default void onPlan(long node, ClusterPlan plan) {}
}
