/// Fills a restored group with the parts of a snapshot.
@NullMarked
package io.quorate.store.cluster.restore;

import org.jspecify.annotations.NullMarked;
