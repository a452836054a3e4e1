package io.quorate.store.cluster.directory;

import io.quorate.consensus.Era;

/// Where a group should be, and where it is.
///
/// @param confirmed the first era, or the newest one that is known to have decided an entry

public record GroupPlan(Target target, Era confirmed) {
  public static GroupPlan of(Era first) {
    return new GroupPlan(Target.of(first), first);
  }
}
