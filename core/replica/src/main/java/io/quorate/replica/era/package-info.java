/// The eras of a replica, and the consensus machine of the present one.
@NullMarked
package io.quorate.replica.era;

import org.jspecify.annotations.NullMarked;
