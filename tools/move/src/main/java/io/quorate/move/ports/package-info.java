/// All that a move needs from its surroundings. The commands implement these ports with gRPC, files
/// and a shell, and the tests with fakes. Each call may block.
@NullMarked
package io.quorate.move.ports;

import org.jspecify.annotations.NullMarked;
