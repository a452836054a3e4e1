/// Counts the work that real nodes do for one call. Unlike times, these counts hardly depend on the
/// speed of the host, so the repository keeps them in `bench/counts.tsv`.
@NullMarked
package io.quorate.bench.counts;

import org.jspecify.annotations.NullMarked;
