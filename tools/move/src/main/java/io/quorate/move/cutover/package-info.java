/// The switch from etcd to the group, during which the two never serve at the same time.
@NullMarked
package io.quorate.move.cutover;

import org.jspecify.annotations.NullMarked;
