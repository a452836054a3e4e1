/// The changes that watchers receive: at the moment they are applied, and from the history.
/// [HeldHistory] keeps that history readable through later compactions.
@NullMarked
package io.quorate.store.etcd.watch;

import org.jspecify.annotations.NullMarked;
