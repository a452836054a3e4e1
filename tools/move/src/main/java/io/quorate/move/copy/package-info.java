/// Copies etcd into the group, keeps the copy up to date, and compares both sides.
@NullMarked
package io.quorate.move.copy;

import org.jspecify.annotations.NullMarked;
