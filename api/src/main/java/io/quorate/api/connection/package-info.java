/// The conventions that nodes and Quorate's client share besides the protobuf messages: the
/// metadata keys of calls, and how each side recognizes the other.
@NullMarked
package io.quorate.api.connection;

import org.jspecify.annotations.NullMarked;
