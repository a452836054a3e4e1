package io.quorate.simulation.consensus;

/// The ids under which a protocol reports the invariants that all protocols share but number
/// differently. `docs/internals/testing.md` lists them.
///
/// @param oneLeader a term has at most one leader
/// @param membership the members are the members of the era, and only voters lead
/// @param reads a read has a new id and is confirmed after its arrival
public record Names(String oneLeader, String membership, String reads) {}
