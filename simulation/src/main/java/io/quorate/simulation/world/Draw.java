package io.quorate.simulation.world;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// The random numbers of a simulated world, from one seed. Split streams are independent of each
/// other.
public final class Draw {
  private final SplittableRandom random;

  public Draw(long seed) {
    this(new SplittableRandom(seed));
  }

  private Draw(SplittableRandom random) {
    this.random = random;
  }

  public Draw split() {
    return new Draw(random.split());
  }

  public RandomGenerator generator() {
    return random.split();
  }

  public boolean chance(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  /// A number from 0 (inclusive) to `bound` (exclusive).
  public int below(int bound) {
    return random.nextInt(bound);
  }

  public long below(long bound) {
    return random.nextLong(bound);
  }

  /// A number between two bounds, both inclusive.
  public long between(long least, long most) {
    return least + random.nextLong(most - least + 1);
  }

  public <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// A number between two bounds with a log-uniform distribution.
  public double magnitude(double least, double most) {
    return least * Math.pow(most / least, random.nextDouble());
  }

  /// A delay with a long tail: usually about `typical`, sometimes many times longer.
  public long delay(long typical) {
    double u = random.nextDouble();
    return (long) (typical * (0.5 - 0.7 * Math.log(1 - u)));
  }
}
