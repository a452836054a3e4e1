/// The client port: gRPC and HTTP on one socket.
///
/// The handlers of calls, [UnaryCall] and [StreamCall], run on the node loop. A connection is on
/// that loop too, or on one of the [ClientLoops]. In that case, a [CrossingCall] links it to the
/// handler.
///
/// [UnfinishedRequests] limits the memory of requests that arrive, and `Unread` the memory of
/// responses that clients have not read. Each may take a quarter of the maximum heap size, outside
/// the heap.
@NullMarked
package io.quorate.server.rpc;

import org.jspecify.annotations.NullMarked;
