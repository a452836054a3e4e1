/// The `quorate` command. [Main] is the entry point, and each subcommand has a class of its own: in
/// `data` if it reads or writes keys, in `admin` if it manages a cluster, and otherwise in the
/// package of its name. All commands share `options`, `output` and `process`.
@NullMarked
package io.quorate.cli;

import org.jspecify.annotations.NullMarked;
