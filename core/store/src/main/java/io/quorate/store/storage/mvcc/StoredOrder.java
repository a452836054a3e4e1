package io.quorate.store.storage.mvcc;

import io.quorate.store.storage.mvcc.Keys.Found;
import java.util.Arrays;
import java.util.List;

/// Sorts versions into the order of their values in `REV`.
final class StoredOrder {
  private StoredOrder() {}

  /// Returns the indexes in `found` of the versions whose values have yet to be read, sorted by
  /// revision and by position within the revision.
  static int[] ofUnread(List<Found> found) {
    var unread = new int[found.size()];
    int count = 0;
    long firstMod = Long.MAX_VALUE;
    long lastMod = 0;
    int lastSub = 0;
    for (int i = 0; i < unread.length; i++) {
      if (found.get(i).keyValue() == null) {
        var version = found.get(i).version();
        firstMod = Math.min(firstMod, version.mod());
        lastMod = Math.max(lastMod, version.mod());
        lastSub = Math.max(lastSub, version.sub());
        unread[count++] = i;
      }
    }
    var order = Arrays.copyOf(unread, count);
    int indexBits = bitsOf(found.size());
    int subBits = bitsOf(lastSub);

    // The order affects only the speed of the reads. So the versions stay unsorted if their
    // revisions are too far apart to be packed into one number.
    if (count < 2 || bitsOf(lastMod - firstMod) + subBits + indexBits >= Long.SIZE) {
      return order;
    }
    // Each version is packed into one number, because sorting numbers is several times as fast as
    // comparing the versions.
    var packed = new long[count];
    for (int i = 0; i < count; i++) {
      var version = found.get(order[i]).version();
      packed[i] =
          ((((version.mod() - firstMod) << subBits) | version.sub()) << indexBits) | order[i];
    }
    Arrays.sort(packed);
    Arrays.setAll(order, i -> (int) (packed[i] & ((1L << indexBits) - 1)));
    return order;
  }

  private static int bitsOf(long number) {
    return Long.SIZE - Long.numberOfLeadingZeros(number);
  }
}
