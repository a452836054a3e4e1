/// The state machine that joins all parts of the store. [KvState] is the state on one engine. The
/// subpackage `apply` changes that state, [KvReads] reads it, and the subpackage `snapshot` copies
/// it.
@NullMarked
package io.quorate.store.state;

import org.jspecify.annotations.NullMarked;
