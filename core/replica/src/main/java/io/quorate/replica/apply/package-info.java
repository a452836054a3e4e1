/// Applies decided entries, so that each batch takes effect once.
@NullMarked
package io.quorate.replica.apply;

import org.jspecify.annotations.NullMarked;
