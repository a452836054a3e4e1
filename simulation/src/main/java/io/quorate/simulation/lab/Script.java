package io.quorate.simulation.lab;

import io.quorate.simulation.lab.Recording.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The actions, waits and notes of a scene, in their order.
///
/// A note follows a wait for the state that it describes. So it appears at the right time with each
/// protocol and seed, and never if the run goes another way.
final class Script {
  /// Half of the one-way delay, after which a message is halfway to its receiver.
  private static final long MID_FLIGHT_MILLIS = 5;

  private final Stage stage;

  /// The remaining actions and waits of the script, in order. The first is tried after each event
  /// of the simulation, until it reports that it is done.
  private final Deque<BooleanSupplier> cues = new ArrayDeque<>();

  private long wakesAt;
  private boolean isSilent;

  Script(Stage stage) {
    this.stage = stage;
  }

  Script until(BooleanSupplier condition) {
    cues.add(condition);
    return this;
  }

  Script then(Runnable action) {
    return until(() -> {
      action.run();
      return true;
    });
  }

  /// Makes the script wait until a time of the recording. A negative time lies in the preparation,
  /// before the recording begins.
  Script at(long millis) {
    return sleep(() -> Stage.ORIGIN + millis * Stage.MILLISECOND);
  }

  Script after(long millis) {
    return sleep(() -> stage.cluster.now() + millis * Stage.MILLISECOND);
  }

  /// Makes the script wait until the messages that have just left are halfway to their receivers,
  /// where they are easy to see.
  Script midFlight() {
    return after(MID_FLIGHT_MILLIS);
  }

  /// Makes the script wait a millisecond for answers that arrive at almost the same time, so that
  /// the next note finds them all counted.
  Script settle() {
    return after(1);
  }

  private Script sleep(LongSupplier end) {
    return then(
            () -> {
              wakesAt = end.getAsLong();
              stage.cluster.at(wakesAt, () -> {});
            })
        .until(() -> stage.cluster.now() >= wakesAt);
  }

  Script note(String text) {
    return note(() -> text);
  }

  Script note(Supplier<String> text) {
    return tell(Kind.NOTE, text);
  }

  void lesson(String text) {
    tell(Kind.LESSON, () -> text);
  }

  private Script tell(Kind kind, Supplier<String> text) {
    return then(() -> {
      if (!isSilent) {
        stage.recorder.tell(kind, -1, text.get());
      }
    });
  }

  /// Leaves out all further notes. The actions still happen.
  void silence() {
    isSilent = true;
  }

  void advance() {
    while (!cues.isEmpty() && cues.getFirst().getAsBoolean()) {
      cues.removeFirst();
    }
  }
}
