/// Lets a lagging replica fetch decided entries or an image of the state from another replica, and
/// serves such requests.
@NullMarked
package io.quorate.replica.catchup;

import org.jspecify.annotations.NullMarked;
