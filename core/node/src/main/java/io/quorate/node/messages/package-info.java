/// The messages that the nodes of a group exchange, apart from consensus.
@NullMarked
package io.quorate.node.messages;

import org.jspecify.annotations.NullMarked;
