package io.quorate.simulation.mutants;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Runs seeds on a mutant until one violates an invariant.
final class Hunt {
  /// The result of a hunt.
  ///
  /// @param seeds number of seeds that were run
  /// @param kill the violation of the last seed, if any
  record Result(int seeds, Optional<Kill> kill) {}

  /// @param invariant the id of the violated invariant; `stop` if a node stopped with an error
  record Kill(long seed, String invariant, String what) {}

  private final BiFunction<Long, List<String>, List<String>> run;
  private final String protocol;

  /// @param protocol the name of the consensus protocol
  @SuppressWarnings("unchecked")
  Hunt(MutantLoader loader, String protocol) throws ReflectiveOperationException {
    var loaded = loader.loadClass(OneRun.class.getName());
    this.protocol = protocol;
    run = (BiFunction<Long, List<String>, List<String>>) loaded.getConstructor().newInstance();
  }

  /// @param from the first seed
  /// @param most maximum number of seeds
  /// @param nanos the time limit
  /// @param checks the name of the checks to run
  Result hunt(long from, int most, long nanos, String checks) {
    long start = System.nanoTime();
    int seeds = 0;
    while (seeds < most && System.nanoTime() - start < nanos) {
      long seed = from + seeds++;
      var broken = run.apply(seed, List.of(protocol, checks));
      if (!broken.isEmpty()) {
        return new Result(seeds, Optional.of(new Kill(seed, broken.getFirst(), broken.getLast())));
      }
    }
    return new Result(seeds, Optional.empty());
  }
}
