/// The benchmark scene `features`, which times each feature through each client interface, both in
/// Quorate and in the system that it is compared with.
///
/// A [Side] is a running system with the benchmark rows that it offers. [Features] fills each side
/// with the same [Data], and lets the sides take turns in each row. [Ranking] lists the results,
/// beginning with Quorate's worst ratio.
@NullMarked
package io.quorate.bench.features;

import org.jspecify.annotations.NullMarked;
