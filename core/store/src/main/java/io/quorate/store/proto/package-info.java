/// Encodes and decodes protobuf messages without generated classes.
@NullMarked
package io.quorate.store.proto;

import org.jspecify.annotations.NullMarked;
