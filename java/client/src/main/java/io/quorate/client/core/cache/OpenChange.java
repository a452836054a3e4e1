package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;
import io.quorate.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What other clients can read in a [ChangeHold]. They use it to report or end the change of a
/// client that has died.
///
/// @param key the cache key; null for all keys
/// @param name the key of the hold, within the namespace of the client
/// @param beganMillis the wall clock of the owner when the change began
/// @param owner the host and process that began the change
/// @param isAbandoned whether the owner has been gone for longer than the timeout of changes
public record OpenChange(
    @Nullable String key, ByteString name, long beganMillis, String owner, boolean isAbandoned) {
  private static final Pattern VALUE = Pattern.compile("(\\d{1,18}) (.*)");

  static ByteString encode(long beganMillis, String owner) {
    return ByteString.copyFromUtf8(beganMillis + " " + owner);
  }

  /// Parses the keys of one folder of holds, and skips those that are not holds.
  ///
  /// @param overdueMillis a hold of version 0.9.0, which has no lease, is abandoned if it began
  ///   before this time
  static List<OpenChange> in(@Nullable String key, List<KeyValue> folder, long overdueMillis) {
    var names = folder.stream().map(KeyValue::getKey).toList();
    var changes = new ArrayList<OpenChange>();
    for (var each : folder) {
      var parts = VALUE.matcher(each.getValue().toStringUtf8());
      if (parts.matches()) {
        var name = each.getKey();
        long began = Long.parseLong(parts.group(1));
        boolean isAbandoned =
            CacheKeys.hasOwnerKey(name)
                ? !names.contains(CacheKeys.ownerKey(name))
                : began < overdueMillis;
        changes.add(new OpenChange(key, name, began, parts.group(2), isAbandoned));
      }
    }
    return changes;
  }

  /// The key that an operator deletes to end this change.
  public String keyToDelete() {
    return (CacheKeys.hasOwnerKey(name) ? CacheKeys.ownerKey(name) : name).toStringUtf8();
  }
}
