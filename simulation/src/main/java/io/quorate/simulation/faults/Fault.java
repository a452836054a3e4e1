package io.quorate.simulation.faults;

import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedNetwork;
import java.util.List;
import java.util.stream.Stream;

/// A fault that strikes at one moment of a run. Faults are values, so that they can be listed,
/// omitted and replayed.
///
/// Times are in nanoseconds. A lasting fault ends by itself, at the latest when the world is
/// healed.
public sealed interface Fault {
  /// The target of a fault.
  sealed interface Who {
    /// Targets the node with this number, counted from 0.
    record Numbered(int number) implements Who {
      @Override
      public String toString() {
        return "node " + number;
      }
    }

    /// Targets the current leader, or the node with the number `otherwise` if there is no leader.
    record Leader(int otherwise) implements Who {
      @Override
      public String toString() {
        return "the leader (or node " + otherwise + ")";
      }
    }
  }

  /// The direction in which a link is cut.
  enum Way {
    BOTH,
    /// The node receives nothing.
    IN,
    /// The node's messages are lost.
    OUT
  }

  /// A pattern of partial connectivity.
  enum Topology {
    /// A chain: each node reaches only its neighbours.
    CHAIN,
    /// A star: only one node reaches all others (the quorum loss of OmniPaxos).
    STAR,
    /// Two halves that are connected through one node.
    BRIDGE
  }

  /// The process crashes after this number of disk operations (0: at once) and restarts later.
  record Crash(Who who, int operations, SimulatedDisk.Loss loss, long away) implements Fault {}

  /// All nodes lose power at the same time.
  record PowerLoss(SimulatedDisk.Loss loss, long away) implements Fault {}

  /// The process crashes with this probability soon after each catch-up of a replica.
  record FragileCatchUp(Who who, double probability, int operations, long away) implements Fault {}

  /// The process is paused for a while without noticing.
  record Pause(Who who, long length) implements Fault {}

  /// A journal flush that runs on the node loop takes very long.
  record Stall(Who who, long length) implements Fault {}

  record Isolate(Who who, Way way, long length) implements Fault {}

  /// The network splits the nodes into two sides.
  record Split(List<Integer> side, Way way, long length) implements Fault {}

  record Partial(Topology topology, int centre, long length) implements Fault {}

  record SlowLink(int from, int to, long by, long length) implements Fault {}

  /// The link carries only this many bytes per second.
  record NarrowLink(int from, int to, long bytesPerSecond, long length) implements Fault {}

  /// The process runs for only a tenth of each period.
  record Throttle(Who who, long period, long length) implements Fault {}

  /// All links of the node lose packets with this probability, and TCP repeats them.
  record LossyLinks(Who who, double loss, long length) implements Fault {}

  /// The kernels of the other nodes report wrongly whether this node has acknowledged the data that
  /// they send to it.
  record WrongAcknowledgements(Who who, SimulatedNetwork.Acknowledgements how, long length)
      implements Fault {}

  /// The given network conditions affect all frames for a while.
  record Weather(SimulatedNetwork.Conditions conditions, long length) implements Fault {}

  /// The clock jumps forward.
  record ClockJump(Who who, long by) implements Fault {}

  /// The clock runs too fast by this number of parts per million, or too slow if the number is
  /// negative.
  record ClockDrift(Who who, long ppm) implements Fault {}

  record SlowDisk(Who who, long flush, long length) implements Fault {}

  /// Flushes of the journal hang until the fault ends.
  record HangingDisk(Who who, long length) implements Fault {}

  /// Reads and writes of the storage hang until the fault ends.
  record HangingStorage(Who who, long length) implements Fault {}

  /// The disk is full and each write fails, so the process must end.
  record FullDisk(Who who, long length) implements Fault {}

  /// Other files fill the disk, so that only this many bytes are free. The process must not end.
  record CrowdedDisk(Who who, long freeBytes, long length) implements Fault {}

  /// A write or fsync fails once. The process must end, and restarts later.
  record FailingDisk(Who who, int operations, long away) implements Fault {}

  /// A read from journal or storage fails once. The process must end, and restarts later.
  record FailingRead(Who who, int reads, long away) implements Fault {}

  /// A bit flips in a journal frame, and the process restarts. A later frame follows the damaged
  /// one, so the damage cannot pass for a torn tail. From then on the node may have to stay out of
  /// service.
  record BitRot(Who who, long away) implements Fault {}

  /// The disk is replaced by an empty one. The node must stay out of service.
  record Wipe(Who who, long away) implements Fault {}

  /// An operator transfers leadership.
  record Transfer(int to) implements Fault {}

  /// The names of all faults.
  static List<String> kinds() {
    return Stream.of(Fault.class.getPermittedSubclasses()).map(Class::getSimpleName).toList();
  }

  /// The fault's name, for counting.
  default String kind() {
    return getClass().getSimpleName();
  }
}
