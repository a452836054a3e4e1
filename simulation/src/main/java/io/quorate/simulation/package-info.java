/// A deterministic simulation of a cluster: virtual time, network, disks, crashes and clients, all
/// from one seed and in one thread.
///
/// | package | content |
/// | --- | --- |
/// | `runs` | one run from one seed: begin reading here |
/// | `world` | nodes, clocks, disks and network |
/// | `faults` | what strikes them |
/// | `workloads` | clients |
/// | `checks` | the interface between a world and its checks |
/// | `consensus` | invariants that all protocols share |
/// | `raft`, `paxos`, `zab` | invariants of one protocol |
/// | `era` | invariants across eras and groups |
/// | `history` | checks of what clients observed |
/// | `experiment` | measurements that compare protocols |
/// | `lab` | scenes and recordings for the lab |
///
/// `docs/internals/testing.md` lists the invariants, and links to the scenarios.
@NullMarked
package io.quorate.simulation;

import org.jspecify.annotations.NullMarked;
