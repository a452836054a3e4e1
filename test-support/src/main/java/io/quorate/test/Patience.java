package io.quorate.test;

import java.time.Duration;

/// How long a test waits for an event that must come.
///
/// The limit only ends a test that has failed already, so it is far longer than a busy host needs.
/// `-Dpatience=3` makes it three times as long.
public final class Patience {
  private static final int BASE_SECONDS = 60;

  public static final int PATIENCE_SECONDS = seconds(System.getProperty("patience", "1"));
  public static final int PATIENCE_MILLIS = 1_000 * PATIENCE_SECONDS;
  public static final Duration PATIENCE = Duration.ofSeconds(PATIENCE_SECONDS);

  private Patience() {}

  private static int seconds(String factor) {
    if (!factor.matches("\\d{1,3}(\\.\\d+)?") || Double.parseDouble(factor) == 0) {
      throw new IllegalArgumentException(
          "-Dpatience must be a factor above 0, such as 0.5 or 3, not \"" + factor + "\"");
    }
    return (int) Math.ceil(BASE_SECONDS * Double.parseDouble(factor));
  }
}
