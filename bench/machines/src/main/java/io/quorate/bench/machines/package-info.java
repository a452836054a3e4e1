/// Compares a replicated counter on Quorate, SOFAJRaft and Ratis. Each system has three processes,
/// and the commands begin in the process of its leader.
@org.jspecify.annotations.NullMarked
package io.quorate.bench.machines;
