/// The multi-version key index: how versions of keys are stored in an engine and read from it.
@NullMarked
package io.quorate.store.mvcc;

import org.jspecify.annotations.NullMarked;
