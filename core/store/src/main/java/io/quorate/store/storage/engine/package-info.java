/// The storage engine: a port, and an implementation on the heap for tests.
@NullMarked
package io.quorate.store.storage.engine;

import org.jspecify.annotations.NullMarked;
