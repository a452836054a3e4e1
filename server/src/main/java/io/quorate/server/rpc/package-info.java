/// The client port: gRPC and HTTP on one socket.
///
/// The handlers of calls, [UnaryCall] and [StreamCall], run on the node loop. A connection is on
/// that loop too, or on one of the [ClientLoops]. In that case, a [CrossingCall] links it to the
/// handler.
///
/// A [ClientConnection] and each of its calls count in the node's per-caller memory accounts until
/// their last bytes have been sent. An [ArrivingRequest] takes room for a request before its call
/// gets it.
@NullMarked
package io.quorate.server.rpc;

import org.jspecify.annotations.NullMarked;
