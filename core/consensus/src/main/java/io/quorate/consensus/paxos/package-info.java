/// Multi-Paxos, as described in Leslie Lamport's "Paxos Made Simple" (2001) and Chandra, Griesemer
/// and Redstone's "Paxos Made Live" (2007).
///
/// [MultiPaxos] is the state machine. [PaxosElection] decides when to *bid*, that is, to start
/// phase 1 with a new ballot in order to become the leader. [Phase1] and [PaxosLeader] are the two
/// phases of the distinguished proposer. [Acceptor] promises and accepts, and [Learner] finds out
/// what is chosen. [QuorumReads] answers read barriers without the leader. [SlotLog] holds the
/// slots.
@NullMarked
package io.quorate.consensus.paxos;

import org.jspecify.annotations.NullMarked;
