/// The services that etcd's clients call, as plain asynchronous calls on the node's loop.
/// [EtcdServices] lists them, and [ServedGroup] has what they share.
///
/// **Quota and alarms**
///
/// - [Quota] compares `--quota-backend-bytes` with the disk space of this node's storage. It
///   includes deleted data whose space is not reclaimed yet. Above the quota, the node first raises
///   the alarm `NOSPACE` through the log, and then refuses the request.
/// - Alarms are part of the replicated state, and are checked when a command is applied. So all
///   replicas refuse the same commands, and no replica decides by its own disk.
/// - Before a service refuses a request because of an alarm, it waits for a read barrier. So an
///   alarm that was disarmed at another node refuses nothing.
/// - The quota is checked only when a request arrives. So requests that several nodes accept at the
///   same time can exceed it.
///
/// **Sessions**
///
/// [SessionService] opens sessions. [ServedGroup] adds the session of a request to its command, and
/// marks the answer as final if the applied command gave it. A refusal by this node is never final,
/// because the client may have sent the same write to another node.
///
/// **Streamed ranges**
///
/// [RangeStreamService] reads each part when the client has taken the previous one. All parts have
/// the same revision, but no snapshot is held. If that revision is compacted, the stream ends with
/// an error.
@NullMarked
package io.quorate.services.etcd;

import org.jspecify.annotations.NullMarked;
