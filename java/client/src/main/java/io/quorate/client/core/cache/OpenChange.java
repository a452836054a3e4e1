package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;
import io.quorate.api.mvcc.KeyValue;
import java.util.Optional;
import java.util.regex.Pattern;

/// What other clients can read in a [ChangeHold]. They use it to report or end the change of a
/// client that has died.
///
/// @param key the key of the hold, within the namespace of the client
/// @param beganMillis the wall clock of the owner when the change began
/// @param owner the host and process that began the change
public record OpenChange(String key, long beganMillis, String owner) {
  private static final Pattern VALUE = Pattern.compile("(\\d{1,18}) (.*)");

  static ByteString encode(long beganMillis, String owner) {
    return ByteString.copyFromUtf8(beganMillis + " " + owner);
  }

  /// Parses the value of a [ChangeHold]'s key. Returns nothing for a key that no cache has written.
  static Optional<OpenChange> of(KeyValue hold) {
    var parts = VALUE.matcher(hold.getValue().toStringUtf8());
    return parts.matches()
        ? Optional.of(
            new OpenChange(
                hold.getKey().toStringUtf8(), Long.parseLong(parts.group(1)), parts.group(2)))
        : Optional.empty();
  }
}
