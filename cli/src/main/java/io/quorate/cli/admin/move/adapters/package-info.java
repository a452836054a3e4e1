/// Implements the ports of the module `move` with gRPC, files, threads and a shell.
@NullMarked
package io.quorate.cli.admin.move.adapters;

import org.jspecify.annotations.NullMarked;
