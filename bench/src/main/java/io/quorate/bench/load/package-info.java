/// The load that all systems get. [Generator] sends arbitrary requests, and [H2load] repeats a
/// single request at less cost.
@NullMarked
package io.quorate.bench.load;

import org.jspecify.annotations.NullMarked;
