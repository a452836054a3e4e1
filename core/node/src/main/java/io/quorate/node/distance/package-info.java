/// Measures how far other nodes are, and how long data wait on the links to them.
@NullMarked
package io.quorate.node.distance;

import org.jspecify.annotations.NullMarked;
