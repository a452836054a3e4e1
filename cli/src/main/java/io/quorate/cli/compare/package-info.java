/// `quorate compare`: measures the protocols in the simulator ([SimulatedPart]) and as real
/// processes ([RealPart]), recommends one by purpose ([Advice]) and a configuration for the user's
/// regions ([Recommendation]), and writes the report ([Page]).
@NullMarked
package io.quorate.cli.compare;

import org.jspecify.annotations.NullMarked;
