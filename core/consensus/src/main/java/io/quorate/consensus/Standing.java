package io.quorate.consensus;

/// The facts about its term and its log that a member can report to other nodes. From these
/// reports, a node far from the leader can learn in one round trip that its own writes are decided,
/// and can confirm its own reads, whatever the protocol.
///
/// @param term the highest term that the member has promised: Raft's term, Zab's accepted epoch, or
///   the number of a Paxos ballot
/// @param held the member holds the log of that term's leader up to this index, without a gap. This
///   may be reported to others only when all records so far are durable
/// @param readIndex if the member leads that term: an index that covers everything that any node
///   has decided in this term or before. It is [#NO_INDEX] on other members, on a leader that is
///   still taking over, and once the era is ending
public record Standing(long term, long held, long readIndex) {
  public static final long NO_INDEX = -1;
}
