/// The load that all systems get. [Generator] sends any request, and [H2load] repeats one at less
/// cost.
@NullMarked
package io.quorate.bench.load;

import org.jspecify.annotations.NullMarked;
