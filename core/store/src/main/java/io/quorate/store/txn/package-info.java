/// Applies puts, deletes and transactions.
@NullMarked
package io.quorate.store.txn;

import org.jspecify.annotations.NullMarked;
