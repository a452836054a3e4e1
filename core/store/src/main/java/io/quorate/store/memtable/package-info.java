/// The memtable: applied writes that are not in the engine yet, and their flush.
@NullMarked
package io.quorate.store.memtable;

import org.jspecify.annotations.NullMarked;
