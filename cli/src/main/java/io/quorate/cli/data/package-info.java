/// The commands that read and write keys, leases and locks.
@NullMarked
package io.quorate.cli.data;

import org.jspecify.annotations.NullMarked;
