/// Images, which replicas exchange, and snapshot files, which contain an image.
///
/// Replicas send each other a [BulkImage].
///
/// A snapshot file is an image in the [ImageFormat], which lists changes, with a header, padding
/// and a SHA-256. The state is fixed when the client's call arrives. The size of the file follows
/// from a sum that the store keeps. During a purge or a large delete, a pass over the versions has
/// to measure the size instead. The state is then read once, and sent in parts as fast as the
/// client reads. `quorate snapshot restore` turns the file into the data directory of a member of a
/// new cluster: see `docs/decisions/0004-a-restored-cluster-is-a-new-one.md`. `quorate group
/// restore` cuts it into commands instead, with [PartWriter].
@NullMarked
package io.quorate.store.state.snapshot;

import org.jspecify.annotations.NullMarked;
