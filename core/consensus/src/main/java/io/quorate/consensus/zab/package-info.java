/// Zab, as described in Junqueira, Reed and Serafini's "Zab: High-performance broadcast for
/// primary-backup systems" (DSN 2011), Reed and Junqueira's "A simple totally ordered broadcast
/// protocol" (LADIS 2008), and Medeiros's "ZooKeeper's atomic broadcast protocol: theory and
/// practice" (2012).
///
/// [Zab] is the state machine. A member's role is [FastLeaderElection], [ZabFollower] or
/// [ZabLeader]. A leader goes through [Discovery], [Synchronization] and [Broadcast]. [Epochs]
/// holds a member's promises, and [Histories] compares histories.
@NullMarked
package io.quorate.consensus.zab;

import org.jspecify.annotations.NullMarked;
