package io.quorate.node.settings;

import io.quorate.journal.Disk;
import io.quorate.node.peers.Network;
import io.quorate.replica.ports.Worker;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// The environment of a node.
///
/// @param storage makes state machines durable and fills them
/// @param reader runs long reads
/// @param clock monotonic nanoseconds
/// @param wallClock nanoseconds that also pass while the machine is suspended
/// @param random the only source of randomness
/// @param log takes log lines for the operator
public record NodePorts(
    Disk disk,
    Network network,
    Worker storage,
    Worker reader,
    LongSupplier clock,
    LongSupplier wallClock,
    RandomGenerator random,
    Consumer<String> log) {}
