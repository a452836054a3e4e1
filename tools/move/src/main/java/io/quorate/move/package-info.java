/// The protocol of `quorate move`, which lets a group take the place of a running etcd. Each
/// package uses only those above it:
///
/// - `ports`: the network, the disk, the clock and the stop command
/// - `calls`: the calls to etcd and to Quorate, and the list of calls that may be sent to etcd
/// - `copy`: `follow` and `compare`
/// - `checks`: the dry run
/// - `cutover`: the pause, the end of etcd, and the opening of the group
///
/// `docs/decisions/0021-a-move-goes-through-the-log.md` explains the rules.
@NullMarked
package io.quorate.move;

import org.jspecify.annotations.NullMarked;
