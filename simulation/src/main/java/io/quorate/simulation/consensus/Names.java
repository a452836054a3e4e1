package io.quorate.simulation.consensus;

/// The ids of shared invariants that differ between protocols, as `docs/internals/testing.md` lists
/// them.
///
/// @param oneLeader a term has at most one leader
/// @param membership the members are the members of the era, and only voters lead
/// @param reads a read has a new id and is confirmed after its arrival
public record Names(String oneLeader, String membership, String reads) {}
