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
  /// Checks nothing.
  Checker NONE = new Checker() {};

  /// The checker for the starts and steps of a group's protocol machines.
  default Checker ofGroup(int number) {
    return NONE;
  }

  /// A node's protocol machine starts or restarts.
  default void onStart(long node, Era era, Point decided, List<JournalRecord> records) {}

  /// The true time of the next reported step. Nodes are ahead of the world during blocking flushes,
  /// so it may be earlier than the time of the previous step.
  default void onStepTime(long node, long trueTime) {}

  /// A node's protocol machine has completed a step. Its effects have not been carried out yet.
  default void onStep(long node, List<Input> inputs, List<Emission> emissions, Status after) {}

  /// A frame became durable at a node.
  default void onDurable(long node, Bytes frame) {}

  /// A node crashed. Unforced data that the disk lost are gone. Surviving frames have been reported
  /// as durable before.
  default void onCrash(long node) {}

  /// A node lost its data: its disk was replaced or is damaged.
  default void onDataLost(long node) {}

  /// A frame was put on the network.
  default void onSent(long from, long to, Bytes frame) {}

  /// A node has ended a turn with this replica.
  ///
  /// @param digest hashes the replica's state; empty if the state contains a partly applied entry
  default void onTurn(long node, long trueTime, Group<?> group, Supplier<OptionalLong> digest) {}

  /// The plan of a node after a turn, in a cluster that uses placement.
  default void onPlan(long node, ClusterPlan plan) {}
}
