/// The consensus port: the interface between a replica and the consensus protocols.
///
/// A protocol is a deterministic, single-threaded state machine. It takes inputs and emits effects.
/// It has no clock, thread, disk or network of its own. Each protocol has its own package, behind
/// [Protocol].
@NullMarked
package io.quorate.consensus;

import org.jspecify.annotations.NullMarked;
