/// The measurements, each on a running cluster.
@NullMarked
package io.quorate.bench.scenes;

import org.jspecify.annotations.NullMarked;
