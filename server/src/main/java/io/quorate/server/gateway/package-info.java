/// The JSON gateway: the node's API over HTTP/1 and WebSocket (etcd-J1 to J9).
///
/// A [JsonCall] presents an HTTP request to the handlers of gRPC as one of their calls. So both
/// protocols have the same rights, metrics, memory limits and behaviour at a stop.
///
/// Requests are parsed on the thread `quorate-json`. Responses are printed on the loop, one bounded
/// part at a time and only as fast as the client reads.
@NullMarked
package io.quorate.server.gateway;

import org.jspecify.annotations.NullMarked;
