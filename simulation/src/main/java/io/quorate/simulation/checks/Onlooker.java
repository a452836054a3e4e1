package io.quorate.simulation.checks;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Status;
import java.util.List;
import java.util.function.LongSupplier;

/// Observes the events of a simulated world in order to show them. Unlike a [Checker], it checks
/// nothing and sees all groups. It changes a run only if it keeps a network frame from being
/// delivered.
///
/// Machines are identified by the ids of their hosts. Times are in nanoseconds.
public interface Onlooker {
  Onlooker NONE = new Onlooker() {};

  /// A network frame that is on its way to a node.
  interface Flight {
    /// Called when the frame has reached a running node. This is never called for a frame that is
    /// lost.
    ///
    /// @return whether the node gets it
    boolean land();
  }

  /// Called at the beginning, to give the onlooker the world's clock.
  ///
  /// @param clock the true time of the world
  default void onBegin(LongSupplier clock) {}

  /// Called when a host has been added to the world.
  default void onHost(long host) {}

  /// Returns the name under which a host is shown.
  default String nameOf(long host) {
    return Long.toHexString(host);
  }

  default void onStart(long host) {}

  default void onCrash(long host) {}

  /// Called when a protocol machine starts or restarts, with its decided prefix and its journal
  /// records.
  ///
  /// @param node the id of the node that runs on the host
  default void onMachine(
      long host, long node, int group, Era era, Point decided, List<JournalRecord> records) {}

  /// Called when a protocol machine has completed a step, before the step's effects are carried
  /// out.
  default void onStep(
      long host, int group, List<Input> inputs, List<Emission> emissions, Status after) {}

  /// Called after each step, with the time until the protocol machine acts without an input, by its
  /// node's clock. `Long.MAX_VALUE` means never.
  default void onDeadline(long host, int group, long nanos) {}

  /// Reports whether the network link between two hosts is cut in one direction. The state may be
  /// the same as before.
  default void onLink(long from, long to, boolean isCut) {}

  /// Called when a host has sent a network frame.
  ///
  /// @param wait the time until it leaves its host
  /// @param delay the time that it needs from then on
  default Flight onFrame(long from, long to, Bytes frame, long wait, long delay) {
    return () -> true;
  }

  /// Called when a planned fault strikes, or when all faults end.
  default void onFault(String sentence) {}
}
