/// The calls of clients, without their transport.
@NullMarked
package io.quorate.node.rpc;

import org.jspecify.annotations.NullMarked;
