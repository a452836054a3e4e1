package io.quorate.node.peers;

import io.quorate.base.Codec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The latest starts of a node on its data directory, by which other nodes recognize an older copy
/// of the directory.
///
/// @param incarnation the number of the last start; 0 if there was none
/// @param starts the latest starts, oldest first
record StartHistory(long incarnation, List<Start> starts) {
  /// The maximum number of starts that are remembered. A node that has missed more starts of
  /// another node cannot recognize an older copy of that node's directory.
  private static final int MAX_STARTS = 256;

  static final StartHistory NONE = new StartHistory(0, List.of());

  /// A start of a node.
  ///
  /// @param random a random number; 0 for a start of a version that drew none
  /// @param frame the journal frame that holds the start
  record Start(long random, long frame) {
    static final Codec<List<Start>> LIST =
        Codec.<Start>of(
                (start, out) -> {
                  out.u64(start.random);
                  out.varint(start.frame);
                },
                in -> new Start(in.u64(), in.count()))
            .list(Long.BYTES + 1);
  }

  StartHistory {
    starts = List.copyOf(starts);
  }

  /// Returns a copy of this history with one more start.
  StartHistory next(long next, Start start) {
    var all = new ArrayList<>(starts);
    all.add(start);
    int forgotten = Math.max(0, all.size() - MAX_STARTS);
    return new StartHistory(next, all.subList(forgotten, all.size()));
  }

  /// The random number of the last start; 0 if unknown.
  long random() {
    return starts.isEmpty() ? 0 : starts.getLast().random;
  }

  private @Nullable Start start(long number) {
    long at = starts.size() - 1 - (incarnation - number);
    return at < 0 || at >= starts.size() ? null : starts.get((int) at);
  }

  /// Whether this history includes a start that another node has seen. If it does not, the data
  /// directory is a copy from before that start, or a copy that was started separately.
  boolean includes(long met, long random) {
    var start = start(met);
    return incarnation >= met && (start == null || random == 0 || start.random == random);
  }

  /// Whether the data directory still had the given journal frame when the node started again after
  /// the start numbered `met`. If it did not, the directory is a copy that was made before that
  /// frame was written.
  ///
  /// @param met the start during which the frame was durable
  boolean includesFrame(long met, long frame) {
    var next = start(met + 1);
    return next == null || next.frame > frame;
  }
}
