/// Hashes over a store's content, by which replicas are compared.
@NullMarked
package io.quorate.store.hash;

import org.jspecify.annotations.NullMarked;
