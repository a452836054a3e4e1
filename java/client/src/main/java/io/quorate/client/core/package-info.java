/// The deterministic core of the client. It is internal: programs use `io.quorate.client`.
///
/// The core holds all state and runs on one [Loop]. It reaches the nodes through a [Transport]. The
/// simulator implements both ports, so it runs this code.
///
/// - [ClientCore] owns the [Endpoints] and a [GroupState] for each group.
/// - A [View] holds only settings. A [Task] adds a deadline and can be cancelled.
/// - [Call] makes the attempts of a request, and [CallError] classifies each failure.
/// - A [Link] notices that its connection has died without an error.
/// - A [Route] knows which endpoints have a replica of a group.
/// - [SessionPool], [TrustedLease], [ResumingWatch] and [MemberFollower] are built on calls.
/// - [RangeFollower] keeps the [RangeCopy] of a local view current.
@NullMarked
package io.quorate.client.core;

import org.jspecify.annotations.NullMarked;
