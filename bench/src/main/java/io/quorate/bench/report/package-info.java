/// The measurements of a run, as tables and plots.
@NullMarked
package io.quorate.bench.report;

import org.jspecify.annotations.NullMarked;
