/// The requests of the etcd API: decoding, validation and outcomes.
@NullMarked
package io.quorate.store.request;

import org.jspecify.annotations.NullMarked;
