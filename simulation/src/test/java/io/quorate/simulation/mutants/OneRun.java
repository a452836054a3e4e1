package io.quorate.simulation.mutants;

import io.quorate.node.Protocols;
import io.quorate.simulation.AuthSimulation;
import io.quorate.simulation.ChangeSimulation;
import io.quorate.simulation.Profile;
import io.quorate.simulation.Simulation;
import io.quorate.simulation.Simulation.Checks;
import io.quorate.simulation.Simulation.Plan;
import io.quorate.simulation.Trace;
import io.quorate.simulation.TransactionSimulation;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// One run with the code of its class loader. Because it is called from another loader, it uses
/// only JDK types: it takes a seed, and the names of the protocol and of the checks. The protocol
/// `transactions` stands for runs with transactions across groups, `users` for runs with users and
/// roles, and `changes` for runs with changes of members and protocols. It returns the violated
/// invariant and its description, or nothing.
public final class OneRun implements BiFunction<Long, List<String>, List<String>> {
  /// The fault phase of runs with transactions across groups, in nanoseconds.
  private static final long FAULTS = 8_000_000_000L;

  @Override
  public List<String> apply(Long seed, List<String> how) {
    if (how.getFirst().equals("transactions")) {
      return found(TransactionSimulation.run(seed, Profile.SWARM, FAULTS, Trace.NONE).violation());
    }
    if (how.getFirst().equals("users")) {
      return found(AuthSimulation.run(seed, Profile.SWARM, FAULTS, Trace.NONE).violation());
    }
    if (how.getFirst().equals("changes")) {
      var names = Protocols.names();
      var first = Protocols.named(names.get(Math.floorMod(seed, names.size())));
      return found(
          ChangeSimulation.run(Plan.of(seed, first, Profile.SWARM), Trace.NONE).violation());
    }
    var plan = Plan.of(seed, Protocols.named(how.getFirst()), Profile.SWARM);
    return found(Simulation.run(plan, Trace.NONE, Checks.valueOf(how.getLast())).violation());
  }

  private static List<String> found(Simulation.@Nullable Violation violation) {
    return violation == null ? List.of() : List.of(violation.invariant(), violation.what());
  }
}
