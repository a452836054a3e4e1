package io.quorate.cli.admin.members;

import io.quorate.cli.output.Output;
import io.quorate.cli.output.Screen;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Shows the progress of a replacement: in place on a terminal, and otherwise as a log on stderr.
final class ReplacementDisplay {
  /// The shortest time between two reports about the same step, when progress is printed as a log.
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

  /// The time before advice is shown. An empty node that is already running needs a moment to join,
  /// and then restarts within its process.
  private static final Duration ADVICE_DELAY = Duration.ofSeconds(5);

  private final Output output;
  private final boolean isInPlace;
  private Screen screen;
  private ReplacementProgress.@Nullable Step step;
  private long stepBegan;
  private boolean hasAdvised;
  private List<String> logged = List.of();
  private long loggedAt;

  ReplacementDisplay(Output output, boolean isInPlace) {
    this.output = output;
    this.isInPlace = isInPlace;
    this.screen = output.screen();
  }

  /// Shows the current progress, and the advice for the operator if the step has lasted long.
  ///
  /// @param now nanoseconds of a monotonic clock
  void show(ReplacementProgress progress, long now) {
    boolean isNewStep = progress.step() != step;
    if (isNewStep) {
      step = progress.step();
      stepBegan = now;
      hasAdvised = false;
    }
    if (isInPlace) {
      if (!hasAdvised) {
        screen.show(progress.lines());
      }
    } else if (isNewStep
        || (!logged.equals(progress.lines()) && now - loggedAt >= LOG_INTERVAL.toNanos())) {
      logged = progress.lines();
      loggedAt = now;
      logged.forEach(output::note);
    }
    if (!hasAdvised && !progress.advice().isEmpty() && now - stepBegan >= ADVICE_DELAY.toNanos()) {
      hasAdvised = true;
      // The advice is printed as ordinary lines, because the live display would cut off the flags
      // in it.
      progress.advice().forEach(output::note);
      screen = output.screen();
    }
  }
}
