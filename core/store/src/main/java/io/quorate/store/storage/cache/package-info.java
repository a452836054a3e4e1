/// Caches of live versions and of values.
///
/// Their sizes are parts of the node's `--cache-size`. The cache of live versions takes about 50
/// bytes per key. If all keys fit, no put has to read the previous version from storage.
@NullMarked
package io.quorate.store.storage.cache;

import org.jspecify.annotations.NullMarked;
