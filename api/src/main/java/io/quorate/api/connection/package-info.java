/// What nodes and Quorate's client agree on besides the messages of calls.
@NullMarked
package io.quorate.api.connection;

import org.jspecify.annotations.NullMarked;
