/// The requests of etcd's API and the parts of transactions across groups: decoding, validation,
/// keys and outcomes.
@NullMarked
package io.quorate.store.etcd.request;

import org.jspecify.annotations.NullMarked;
