package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.util.Optional;

/// Something that a client can wait for and then hold: a lock, the leadership in an election, or a
/// permit of a semaphore.
public interface Acquirable {

  /// The value and the lease of a key that a client puts to acquire a lock, a permit or a
  /// leadership, or to register itself.
  ///
  /// @param value the key's value, for other clients to read
  /// @param leaseSeconds time after which the key is deleted if the program has died or is cut off
  record Claim(ByteString value, long leaseSeconds) {}

  /// Waits until the client holds the lock, leadership or permit. After a failure, the attempt's
  /// keys are deleted in the background.
  ///
  /// @param limit nanoseconds to wait for other holders
  /// @return empty if others hold it for longer
  Promise<Optional<Hold>> acquire(Task task, Claim claim, long limit);
}
