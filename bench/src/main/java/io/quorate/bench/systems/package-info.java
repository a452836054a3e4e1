/// The compared systems: their processes, their clients, and the resources that they use.
@NullMarked
package io.quorate.bench.systems;

import org.jspecify.annotations.NullMarked;
