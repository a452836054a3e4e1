/// Raft, as described in Diego Ongaro's thesis "Consensus: Bridging Theory and Practice" (2014).
///
/// [Raft] is the state machine. [RaftElection] handles elections (thesis 3.4, 9.6), [RaftFollower]
/// accepts entries (3.5), and [RaftLeader] replicates, decides, answers read barriers (6.4) and
/// transfers leadership (3.10).
@NullMarked
package io.quorate.consensus.raft;

import org.jspecify.annotations.NullMarked;
