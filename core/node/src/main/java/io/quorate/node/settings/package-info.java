/// What a node is started with.
@NullMarked
package io.quorate.node.settings;

import org.jspecify.annotations.NullMarked;
