/// The messages between replicas, and the queues that hold them back until the journal is durable
/// or their era has begun.
@NullMarked
package io.quorate.replica.messages;

import org.jspecify.annotations.NullMarked;
