/// Nodes of a cluster on one machine, for development, tests and benchmarks.
@NullMarked
package io.quorate.server.local;

import org.jspecify.annotations.NullMarked;
