/// Fetches and serves decided entries and images.
@NullMarked
package io.quorate.replica.catchup;

import org.jspecify.annotations.NullMarked;
