/// The groups of a node, as all services use them.
///
/// [GroupRegistry] opens and deletes replicas as the directory says, and locates a group.
/// [ServedGroup] proposes the commands of callers, waits for barriers, and encodes answers.
///
/// **Quota and alarms**
///
/// - [Quota] compares a group's counted size with its limit. Above it, the node first raises the
///   alarm `NOSPACE` through the log, and then refuses the request.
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
@NullMarked
package io.quorate.services.groups;

import org.jspecify.annotations.NullMarked;
