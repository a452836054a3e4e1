/// The threads and sockets around the client's core. They are internal: programs use
/// `io.quorate.client`.
@NullMarked
package io.quorate.client.shell;

import org.jspecify.annotations.NullMarked;
