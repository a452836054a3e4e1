/// The services that etcd's clients call, as plain asynchronous calls on the node's loop.
/// [EtcdServices] lists them.
///
/// [RangeStreamService] reads each part of a streamed range when the client has taken the previous
/// one. All parts have the same revision, but no snapshot is held. If that revision is compacted,
/// the stream ends with an error.
@NullMarked
package io.quorate.services.etcd;

import org.jspecify.annotations.NullMarked;
