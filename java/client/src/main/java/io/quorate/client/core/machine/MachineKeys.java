package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.client.core.recipes.Keys;
import java.util.Locale;

/// The keys of a machine's group, and requests for them.
final class MachineKeys {
  private static final String PREFIX = "quorate/machine/";

  /// The key of the machine's [Head]. The store knows this key too, and protects the log while the
  /// key exists.
  static final ByteString HEAD = key("head");

  static final ByteString LOG = key("log");

  static final ByteString POSITION = key("position");

  /// The range that a copy watches. It has no key but [#HEAD] and [#LOG], so that the watch gets no
  /// chunks of snapshots.
  static final Keys FOLLOWED = new Keys(HEAD, key("log\0"));

  static final ByteString COPY_PREFIX = key("copies/");

  static final Keys COPIES = new Keys(COPY_PREFIX, key("copies0"));

  private MachineKeys() {}

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(PREFIX + name);
  }

  static ByteString ofCopy(long id) {
    return key("copies/" + Long.toHexString(id));
  }

  /// Returns the common prefix of the keys of a snapshot's chunks. Snapshots sort by the number of
  /// bundles that they include.
  private static String snapshot(long bundles) {
    return String.format(Locale.ROOT, "snapshot/%019d-", bundles);
  }

  static ByteString chunk(long bundles, long writer, int number) {
    return key(snapshot(bundles) + String.format(Locale.ROOT, "%x/%07d", writer, number));
  }

  /// Returns a request that deletes the chunks of all snapshots that include at least `from`
  /// bundles, and fewer than `to`.
  static DeleteRangeRequest chunksBetween(long from, long to) {
    return DeleteRangeRequest.newBuilder()
        .setKey(key(snapshot(from)))
        .setRangeEnd(key(snapshot(to)))
        .build();
  }

  static PutRequest put(ByteString key, ByteString value) {
    return PutRequest.newBuilder().setKey(key).setValue(value).build();
  }
}
