/// Encodes and decodes protobuf messages without generated classes.
@NullMarked
package io.quorate.base.proto;

import org.jspecify.annotations.NullMarked;
