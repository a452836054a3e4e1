package io.quorate.simulation.runs;

import io.quorate.consensus.Protocol;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.world.Draw;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;

/// The parameters of a run. The seed draws all the rest.
///
/// @param protocol the initial protocol of the group whose leader the faults target
/// @param nodes the number of founders, or 0 to let the seed draw it (usually 3)
/// @param faults duration of the fault phase in nanoseconds
/// @param kept numbers of the drawn faults that are applied
/// @param required what the run contains even if the seed does not draw it
public record Plan(
    long seed,
    Protocol protocol,
    int nodes,
    Profile profile,
    long faults,
    IntPredicate kept,
    List<Part> required) {
  /// The usual duration of the fault phase in nanoseconds.
  public static final long USUAL_FAULTS = 13_000_000_000L;

  /// The optional features of a run.
  public enum Part {
    /// Changes of members, protocols and options.
    CHANGES,
    /// Transactions across groups.
    TRANSACTIONS,
    /// Users who get rights and lose them.
    USERS,
    /// Copies of a user's state machine.
    MACHINES,
    /// Clients of ZooKeeper.
    TREES,
    /// Placement of groups on subsets of the nodes, in three zones. This feature includes
    /// [#CHANGES].
    PLACEMENT,
    /// Nodes in regions, with different distances between them.
    REGIONS,
    /// Local reads in all groups but `default`. No seed draws them, because a run with them cannot
    /// have clock jumps.
    LOCAL_READS,
    /// A continuous backup. No seed draws it, because its checks take longer than the rest of a
    /// run.
    ARCHIVE;

    /// Returns the option of `quorate sim` that forces this feature into a run.
    public String option() {
      return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public static Plan of(long seed, Protocol protocol, Part... required) {
    return new Plan(seed, protocol, 0, Profile.SWARM, USUAL_FAULTS, any -> true, List.of(required));
  }

  /// The protocol that a seed draws.
  public static Protocol protocolOf(long seed) {
    return Protocols.named(new Draw(~seed).pick(Protocols.names()));
  }

  public Plan keeping(IntPredicate some) {
    return new Plan(seed, protocol, nodes, profile, faults, some, required);
  }
}
