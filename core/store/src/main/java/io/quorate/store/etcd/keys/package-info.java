/// Applies puts, deletes and transactions.
@NullMarked
package io.quorate.store.etcd.keys;

import org.jspecify.annotations.NullMarked;
