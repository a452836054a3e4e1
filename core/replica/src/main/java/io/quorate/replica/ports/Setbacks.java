package io.quorate.replica.ports;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/// Records which kinds of work of one replica keep failing or have to wait, with the last cause of
/// each. The log and the node's status show these setbacks.
public final class Setbacks {
  /// Work is reported after this many failures in a row. One or two failures are usual, as when
  /// another node restarts.
  public static final int NOTABLE_FAILURES = 3;

  /// The placeholder for the name of a node in the text of a cause.
  public static final String PEER = "PEER";

  /// The kinds of work that can fail or be blocked.
  public enum Work {
    CATCH_UP("catching up"),
    COPY("copying the files of this node"),
    HAND_OVER("handing leadership over"),
    LEADER_ZONE("moving the leader to its zone"),
    SICK_LEADER("moving the leader to a healthier node"),
    CHANGE("changing the members or the protocol");

    private final String text;

    Work(String text) {
      this.text = text;
    }
  }

  private record Setback(int failures, boolean waits, String cause, long peer) {}

  private final Map<Work, Setback> present = new EnumMap<>(Work.class);

  /// Returns the pause before the next attempt after `failures` failures in a row. It doubles with
  /// each failure, up to `longest`.
  public static long pauseAfter(int failures, long first, long longest) {
    return Math.min(first << Math.clamp(failures - 1, 0, 16), longest);
  }

  /// Records that an attempt at some work has failed, and that another attempt will follow.
  ///
  /// @param peer the node whose name replaces [#PEER] in the cause
  /// @return the number of failures in a row
  public int onFailure(Work work, String cause, long peer) {
    var last = present.get(work);
    int failures = last == null ? 1 : last.failures + 1;
    present.put(work, new Setback(failures, false, cause, peer));
    return failures;
  }

  /// Records an obstacle, because of which no attempt at some work can succeed for now. Unlike a
  /// failure, an obstacle is reported at once.
  public void onObstacle(Work work, String cause, long peer) {
    present.put(work, new Setback(0, true, cause, peer));
  }

  /// Records that damaged data were found while this replica's state was being copied, with advice
  /// for the operator.
  public void onDamage(String damage) {
    onObstacle(
        Work.COPY,
        damage
            + ". The node keeps voting until it needs the damaged data. Do not restart it. Once"
            + " the other members are up and vote, empty its data directory, start it again, and"
            + " run quorate member replace",
        0);
  }

  /// Clears the setback of some work, because the work has succeeded or is no longer needed.
  public void onEnd(Work work) {
    present.remove(work);
  }

  /// Returns one sentence for each setback that should be reported. The sentences contain no
  /// numbers, so that equal setbacks of several groups or nodes can share a line.
  public List<String> describe(LongFunction<String> names) {
    var lines = new ArrayList<String>();
    present.forEach((work, last) -> {
      if (last.waits || last.failures >= NOTABLE_FAILURES) {
        var cause = last.peer == 0 ? last.cause : last.cause.replace(PEER, names.apply(last.peer));
        lines.add(
            "%s %s: %s"
                .formatted(work.text, last.waits ? "is not possible" : "keeps failing", cause));
      }
    });
    return lines;
  }
}
