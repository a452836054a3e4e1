/// The settings and the environment with which a node is started.
@NullMarked
package io.quorate.node.settings;

import org.jspecify.annotations.NullMarked;
