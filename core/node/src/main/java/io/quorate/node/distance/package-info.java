/// Measures how far other nodes are, how long data wait on the links to them, and which nodes are
/// sick.
@NullMarked
package io.quorate.node.distance;

import org.jspecify.annotations.NullMarked;
