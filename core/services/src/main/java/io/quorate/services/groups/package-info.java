/// The groups of a node, as all services use them.
///
/// [GroupRegistry] opens and deletes replicas as the directory says, and locates a group.
/// [ServedGroup] proposes the commands of callers, waits for barriers, and encodes answers.
///
/// **Sessions**
///
/// [SessionService] opens sessions. [ServedGroup] adds the session of a request to its command, and
/// marks the answer as final if it comes from applying the command. A refusal by this node is never
/// final, because the client may have sent the same write to another node.
@NullMarked
package io.quorate.services.groups;

import org.jspecify.annotations.NullMarked;
