package io.quorate.services.groups;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.services.rpc.StreamRpc;
import java.util.function.Consumer;

/// One group in a [ConsistentCut]: a replica, and the snapshot that it holds. It takes one step at
/// a time.
interface CutPart {
  /// The names are part of the protocol between nodes.
  enum Step {
    /// Only reports.
    LOOK,
    /// Reports after a barrier.
    BARRIER,
    /// Takes a snapshot, unless the replica holds one and has not changed since.
    TAKE
  }

  /// The names are part of the protocol between nodes.
  enum State {
    /// The replica is as its snapshot shows it, and has no prepared writes.
    CONFIRMED,
    /// It has no prepared writes, but it has changed or has no snapshot.
    CHANGED,
    PREPARED,
    /// The barrier has failed.
    LEADERLESS,
    /// The replica has stopped, or its node does not answer. The part is useless from now on.
    LOST
  }

  /// A replica after a step.
  record Report(State state, long revision) {
    static final Report LOST = new Report(State.LOST, 0);

    static final Codec<Report> CODEC =
        Codec.of(
            (report, out) -> {
              out.string(report.state.name());
              out.varint(report.revision);
            },
            in -> new Report(named(State.values(), in.string()), in.count()));
  }

  /// @throws MalformedException if no constant has the name
  static <E extends Enum<E>> E named(E[] constants, String name) throws MalformedException {
    for (var each : constants) {
      if (each.name().equals(name)) {
        return each;
      }
    }
    throw new MalformedException("unknown word in a backup: " + name);
  }

  /// @param then may be called within this call
  void run(Step step, Consumer<Report> then);

  /// Sends the snapshot as `SaveBackupResponse`s, and completes or fails `to`. No step follows.
  void send(StreamRpc.Responses to);

  /// The receiver of the snapshot reads again.
  void onReady();

  /// Releases the snapshot. May be repeated.
  void close();
}
