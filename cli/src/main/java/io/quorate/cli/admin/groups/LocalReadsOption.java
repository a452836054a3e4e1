package io.quorate.cli.admin.groups;

import io.quorate.consensus.Era;
import io.quorate.server.config.UsageException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option `--local-reads`, which lets each replica serve linearizable reads without a round
/// trip, at the cost of a delay for each write.
final class LocalReadsOption {
  private static final Duration MAX_DELAY = Duration.ofMillis(Era.Options.MAX_LOCAL_READS_MILLIS);

  @Option(
      names = "--local-reads",
      paramLabel = "DELAY",
      description =
          "Let each replica serve linearizable reads without a round trip. Each write takes DELAY"
              + " longer: from 1ms to 500ms, or 0 for off. A plain number counts ms. quorate status"
              + " suggests a delay. All clocks must run within 1%% of true time, but need not be"
              + " synchronized. Not for the group default.")
  @Nullable String text;

  /// Returns a message that confirms the delay of local reads. It names the unit, because the
  /// option also takes a number without one.
  static String describe(Duration delay) {
    return delay.isZero()
        ? "Local reads are off."
        : "Local reads are on. Each write takes %s ms longer.".formatted(delay.toMillis());
  }

  /// Returns the delay that the option sets, or nothing if the option is not given.
  ///
  /// @throws UsageException if the value is not valid
  Optional<Duration> delay() {
    return Optional.ofNullable(text)
        .map(typed -> MillisOption.parse("local-reads", typed, "a delay", MAX_DELAY));
  }
}
