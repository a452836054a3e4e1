/// What nodes and Quorate's client agree on below the level of calls.
@NullMarked
package io.quorate.api.connection;

import org.jspecify.annotations.NullMarked;
