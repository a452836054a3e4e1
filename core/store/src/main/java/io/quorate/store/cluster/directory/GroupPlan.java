package io.quorate.store.cluster.directory;

import io.quorate.consensus.Era;

/// The protocol and options that a group should have, and the era that it has reached.
///
/// @param confirmed the first era, or the newest one that is known to have decided an entry

public record GroupPlan(Target target, Era confirmed) {
  public static GroupPlan of(Era first) {
    return new GroupPlan(Target.of(first), first);
  }
}
