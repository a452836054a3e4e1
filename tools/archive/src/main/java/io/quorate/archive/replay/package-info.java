/// Applies the log of an archive to its base, with the stores that a node uses. It needs no
/// cluster, and runs in the caller's thread.
@NullMarked
package io.quorate.archive.replay;

import org.jspecify.annotations.NullMarked;
