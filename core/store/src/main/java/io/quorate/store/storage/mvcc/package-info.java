/// The multi-version key index: how it is stored in an engine and read from it.
@NullMarked
package io.quorate.store.storage.mvcc;

import org.jspecify.annotations.NullMarked;
