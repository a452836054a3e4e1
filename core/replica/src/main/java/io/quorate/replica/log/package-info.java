/// A replica's items in the journal: how they are written, found and read.
@NullMarked
package io.quorate.replica.log;

import org.jspecify.annotations.NullMarked;
