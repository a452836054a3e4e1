/// The benchmark's scenes, each of which measures a running cluster.
@NullMarked
package io.quorate.bench.scenes;

import org.jspecify.annotations.NullMarked;
