package io.quorate.simulation.mutants;

import io.quorate.node.settings.Protocols;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Report;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.runs.Simulation.Checks;
import io.quorate.simulation.world.Trace;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// One run with the code of its class loader. Because it is called from another loader, it uses
/// only JDK types: it takes a seed, and the names of the protocol and of the checks. The protocol
/// `transactions` stands for runs with transactions across groups, `users` for runs with users and
/// roles, and `changes` for runs with changes of members and protocols. It returns the violated
/// invariant and its description, or nothing.
public final class OneRun implements BiFunction<Long, List<String>, List<String>> {
  @Override
  public List<String> apply(Long seed, List<String> how) {
    var subject = how.getFirst();
    if (Protocols.names().contains(subject)) {
      var plan = Plan.of(seed, Protocols.named(subject));
      return found(Simulation.run(plan, Trace.NONE, Checks.valueOf(how.getLast())).violation());
    }
    var part = Plan.Part.valueOf(subject.toUpperCase(Locale.ROOT));
    return found(
        Simulation.run(Plan.of(seed, Plan.protocolOf(seed), part), Trace.NONE).violation());
  }

  private static List<String> found(Report.@Nullable Violation violation) {
    return violation == null ? List.of() : List.of(violation.invariant(), violation.what());
  }
}
