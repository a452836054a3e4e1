/// The leases of a store.
///
/// The keys attached to a lease are an index in the engine. The index can be rebuilt from the live
/// versions of the keys, so images need not contain it.
@NullMarked
package io.quorate.store.etcd.lease;

import org.jspecify.annotations.NullMarked;
