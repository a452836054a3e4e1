package io.quorate.store.etcd.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import java.util.regex.Pattern;

/// The *head* is the key that marks a group as the log of a user's state machine. The commands of
/// such a machine exist only in the history of a key. So no compaction may go beyond the revision
/// that the head's value names.
public final class MachineHead {
  public static final Bytes KEY = Bytes.utf8("quorate/machine/head");

  /// Matches the first line of the head's value. Only clients read the other lines.
  private static final Pattern KEEP = Pattern.compile("keep (\\d{1,18})\n");

  private static final int KEEP_BYTES = 32;

  private MachineHead() {}

  /// The latest revision that may be compacted; [Long#MAX_VALUE] in a group without a machine.
  public static long compactable(Keys keys) {
    var version = keys.live(KEY, Keys.NEWEST);
    return version == null
        ? Long.MAX_VALUE
        : compactable(KeyValues.value(keys.keyValue(KEY, version)));
  }

  /// The latest revision that may be compacted, according to the value of the head key. An
  /// unreadable value keeps all revisions.
  public static long compactable(Bytes head) {
    int length = Math.min(head.length(), KEEP_BYTES);
    var line = KEEP.matcher(new String(head.array(), head.offset(), length, ISO_8859_1));
    return line.lookingAt() ? Long.parseLong(line.group(1)) : 0;
  }
}
