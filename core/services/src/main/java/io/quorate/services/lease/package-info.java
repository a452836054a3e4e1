/// Measures the remaining time of leases, and expires them.
///
/// Grants, revocations and expiries are commands, and none of them contains a clock value. Only one
/// node measures time, the *lessor*:
///
/// 1. A new leader waits for a read barrier, and proposes itself as lessor with the next number
///    ([Lessor]).
/// 2. When that command has taken effect on this node, the timers of all leases begin
///    ([ActiveLessor]).
/// 3. Keep-alives are forwarded to the leader. The lessor waits for a read barrier, which shows
///    that it has not been replaced. Then the TTL begins again.
/// 4. When a lease is due, the lessor waits for another barrier and proposes its expiry. Each lease
///    gets a command of its own, which contains the lessor's number. Renewals of that lease wait
///    for the outcome.
/// 5. The command takes effect only if that lessor is still the current one. Each lease and its
///    keys are deleted in one revision.
///
/// So a client can rely on a lease until its TTL has passed since the client *sent* its last
/// successful renewal. There is no promise how soon after that the lease ends. Usually it takes
/// less than a second, but a new lessor gives each short lease its whole TTL again. A long lease
/// keeps its remaining time, to within two ticks: see [io.quorate.store.etcd.lease.LeaseTime].
@NullMarked
package io.quorate.services.lease;

import org.jspecify.annotations.NullMarked;
