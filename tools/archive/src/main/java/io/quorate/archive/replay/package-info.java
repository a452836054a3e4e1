/// Replays the archived log on a base backup, with the same stores that a node uses. It needs no
/// cluster, and runs in the caller's thread.
@NullMarked
package io.quorate.archive.replay;

import org.jspecify.annotations.NullMarked;
