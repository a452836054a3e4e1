/// The messages between replicas, and the places where they wait.
@NullMarked
package io.quorate.replica.messages;

import org.jspecify.annotations.NullMarked;
