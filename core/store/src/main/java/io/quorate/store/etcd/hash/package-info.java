/// Hashes over a store's content, by which replicas are compared.
@NullMarked
package io.quorate.store.etcd.hash;

import org.jspecify.annotations.NullMarked;
