/// The change from etcd to the group, in which the two never serve together.
@NullMarked
package io.quorate.move.cutover;

import org.jspecify.annotations.NullMarked;
