/// Code that several protocols share: the election timer, the log in memory, and rounds of read
/// barriers.
@NullMarked
package io.quorate.consensus.shared;

import org.jspecify.annotations.NullMarked;
