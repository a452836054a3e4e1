package io.quorate.simulation.checks;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Status;
import java.util.List;
import java.util.function.LongSupplier;

/// Sees the events of a world in order to show them. Unlike a [Checker], it checks nothing and sees
/// all groups. It changes a run only if it keeps a frame from landing.
///
/// Machines are identified by the ids of their hosts. Times are in nanoseconds.
public interface Onlooker {
  Onlooker NONE = new Onlooker() {};

  /// A frame on its way.
  interface Flight {
    /// The frame has reached a running node. This is never called for a frame that is lost.
    ///
    /// @return whether the node gets it
    boolean land();
  }

  /// @param clock the true time of the world
  default void onBegin(LongSupplier clock) {}

  /// A machine was added to the world.
  default void onHost(long host) {}

  /// The name under which a machine is shown.
  default String nameOf(long host) {
    return Long.toHexString(host);
  }

  default void onStart(long host) {}

  default void onCrash(long host) {}

  /// A protocol machine starts or restarts with this decided prefix and these records.
  ///
  /// @param node the id of the node that runs on the host
  default void onMachine(
      long host, long node, int group, Era era, Point decided, List<JournalRecord> records) {}

  /// A protocol machine has completed a step. Its effects have not been carried out yet.
  default void onStep(
      long host, int group, List<Input> inputs, List<Emission> emissions, Status after) {}

  /// Follows each step with the time until the machine acts without an input, by its node's clock.
  /// It is `Long.MAX_VALUE` for never.
  default void onDeadline(long host, int group, long nanos) {}

  /// The state of a link in one direction. It may be the same as before.
  default void onLink(long from, long to, boolean isCut) {}

  /// A frame was sent.
  ///
  /// @param wait the time until it leaves its host
  /// @param delay the time that it needs from then on
  default Flight onFrame(long from, long to, Bytes frame, long wait, long delay) {
    return () -> true;
  }

  /// A planned fault strikes, or all faults end.
  default void onFault(String sentence) {}
}
