/// The Java client: keys and values, transactions, watches, leases and maintenance. [QuorateClient]
/// is the entry point.
///
/// These types hold no logic of their own. They pass each call through [Shell] to the deterministic
/// core in `io.quorate.client.core`.
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
