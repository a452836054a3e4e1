package io.quorate.cli.admin.move.adapters;

import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;

/// The real clock and the source of random numbers for a migration.
public final class SystemClock implements Clock {
  private final SecureRandom random = new SecureRandom();

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  @Override
  public long random() {
    return random.nextLong();
  }

  static MoveException interrupted() {
    Thread.currentThread().interrupt();
    return new MoveException("the command was interrupted");
  }
}
