/// The Java client: keys and values, transactions, watches, leases and maintenance. [QuorateClient]
/// is the entry point.
///
/// The public types of this package hold no logic of their own. They pass each call through [Shell]
/// to the deterministic core in `io.quorate.client.core`.
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
