/// Range queries, and the encoding of responses.
///
/// The size of a response is checked against its budget before values are read. Sorted queries may
/// hold as many bytes of keys as a response may have. With a limit, they hold only the keys that
/// sort first, except when they sort by value. Counts, and queries with a limit in key order, need
/// little memory however large the range is.
@NullMarked
package io.quorate.store.etcd.query;

import org.jspecify.annotations.NullMarked;
