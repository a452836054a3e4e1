/// The commands that replicas apply, and the records in them.
///
/// A [Command] keeps its request encoded, so a node passes a client's bytes on unchanged. [Action]
/// is the decoded request, and states the keys and leases of the command.
@NullMarked
package io.quorate.store.etcd.command;

import org.jspecify.annotations.NullMarked;
