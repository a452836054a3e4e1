/// Runs the command of `quorate lock` or `quorate elect`, and stops it with all its descendants.
@NullMarked
package io.quorate.cli.process;

import org.jspecify.annotations.NullMarked;
