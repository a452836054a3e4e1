/// Limits what one iteration of an event loop does for one client, so that a flood cannot keep the
/// loop from consensus and from other clients. The order of the callers' work is decided later, by
/// `services/calls/Gate`.
///
/// These classes depend on details of Netty and gRPC. The last column names the test that notices
/// if such a detail changes.
///
/// | class | limits | test |
/// | --- | --- | --- |
/// | [ReadLimit] | the bytes that are read and decoded | `ReadLimitTest` |
/// | [ArrivingMessages] | the bytes that a client may send before its request has room | `HeldBackRequestsTest` |
/// | [WriteLimit] | the bytes that are written | `WriteLimitTest` |
/// | [CancelLimit] | the calls of closed connections that are cancelled | `CancelLimitTest` |
/// | [SharedResult] | how often an expensive page is built | `HttpPagesTest` |
/// | [BalancedLoop] | the time for tasks, and for sockets | `BalancedLoopTest` |
@NullMarked
package io.quorate.server.pacing;

import org.jspecify.annotations.NullMarked;
