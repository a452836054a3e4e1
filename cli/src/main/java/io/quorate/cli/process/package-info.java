/// The process of a command: its log, its shutdown and the tuning of its JVM. [Supervisor] runs the
/// command of `quorate lock` or `quorate elect`, and stops it with all its descendants.
@NullMarked
package io.quorate.cli.process;

import org.jspecify.annotations.NullMarked;
