/// A deterministic simulation of a cluster: virtual time, network, disks, crashes and clients, all
/// from one seed and in one thread.
///
/// [Simulation] is one run, [World] the cluster with its environment, and [Profile] the kinds of
/// faults. In a [ChangeSimulation], an [Operator] also changes the members and protocols.
///
/// | package | content |
/// | --- | --- |
/// | `watch` | the interface between a world and its checks |
/// | `consensus` | invariants that all protocols share |
/// | `raft`, `paxos`, `zab` | invariants of one protocol |
/// | `era` | invariants across eras and groups |
/// | `history` | checks of what clients observed |
/// | `experiment` | measurements that compare protocols |
///
/// `docs/testing.md` lists the invariants and scenarios.
@NullMarked
package io.quorate.simulation;

import org.jspecify.annotations.NullMarked;
