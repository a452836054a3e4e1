package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.client.core.Promise;
import org.jspecify.annotations.Nullable;

/// The steps with which a client's key enters the queue of a lock, and waits until it is first.
interface QueueSteps {

  /// The position of a key in the queue of a lock.
  ///
  /// @param token the create revision of the key; 0 if it does not exist
  /// @param isFirst whether the key need not wait any longer
  /// @param predecessor the nearest key that it waits for; null if unknown
  /// @param revision the revision at which the queue was read
  record Place(long token, boolean isFirst, @Nullable ByteString predecessor, long revision) {}

  /// Adds the key at the end of the queue, unless an earlier call did.
  ///
  /// @param until the time up to which this call may wait for the key to become the first in the
  ///   queue
  Promise<Place> enter(ByteString value, long until);

  /// Waits until the key's position in the queue may have changed, or until the given time.
  Promise<Place> await(Place last, long until);
}
