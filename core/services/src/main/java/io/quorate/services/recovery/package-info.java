/// Recovers the data of a cluster that has lost its quorum for good, from the replicas of one node.
/// `docs/decisions/0004-a-restored-cluster-is-a-new-one.md` describes the rules.
@NullMarked
package io.quorate.services.recovery;

import org.jspecify.annotations.NullMarked;
