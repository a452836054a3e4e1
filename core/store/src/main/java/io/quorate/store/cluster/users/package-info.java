/// The users, roles and tokens, and what a group checks when it applies a client's command.
///
/// The group `default` stores the [Policy]: users, roles, and whether authentication is on. Each
/// change raises its *version*. A node checks a call against its own copy of the policy, and notes
/// the version in the command's [io.quorate.store.etcd.command.Authority].
///
/// Another group cannot read `default` while it applies a command, because its replicas would
/// diverge. So each group stores one number instead, its *minimum version*. A command with a
/// version below the minimum version has no effect, and the node that proposed it checks the call
/// again.
///
/// Two rights depend on the state at the time of the command, so [CommandAuthorizer] checks them:
/// only its owner may use a session, and only users who may write all keys of a lease may use that
/// lease.
@NullMarked
package io.quorate.store.cluster.users;

import org.jspecify.annotations.NullMarked;
