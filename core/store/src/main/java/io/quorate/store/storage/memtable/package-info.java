/// The memtable: applied writes that are not in the engine yet, and their flush.
@NullMarked
package io.quorate.store.storage.memtable;

import org.jspecify.annotations.NullMarked;
