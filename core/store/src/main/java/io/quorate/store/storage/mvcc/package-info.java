/// The multi-version key index, and the records beside it: how they are stored in an engine and
/// read from it.
@NullMarked
package io.quorate.store.storage.mvcc;

import org.jspecify.annotations.NullMarked;
