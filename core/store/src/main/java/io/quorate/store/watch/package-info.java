/// The changes that watchers receive: at the moment they are applied, and from the history.
@NullMarked
package io.quorate.store.watch;

import org.jspecify.annotations.NullMarked;
