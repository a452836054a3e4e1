/// The base classes of commands, and the options and argument types that they share.
@NullMarked
package io.quorate.cli.options;

import org.jspecify.annotations.NullMarked;
