/// The scene `features`, which times each feature through each interface beside the peer.
///
/// A [Side] is a running system with its rows. [Features] fills each with the same [Data], and lets
/// them take turns in each row. [Ranking] lists the results from the worst ratio down.
@NullMarked
package io.quorate.bench.features;

import org.jspecify.annotations.NullMarked;
