/// The state machine over all parts. [KvState] is the state on one engine: `apply` changes it,
/// [KvReads] reads it, and `snapshot` copies it.
@NullMarked
package io.quorate.store.state;

import org.jspecify.annotations.NullMarked;
