package io.quorate.store.cluster.users;

import io.quorate.base.Bytes;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineView;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/// The names of deleted users, and the time at which a later user has taken such a name. A token of
/// another service names its user only by name, so only its time tells whom it was meant for.
///
/// Names are kept as short hashes, which bounds their space. After a collision, a user with a new
/// name needs a token from after its creation, like the successor of a deleted user.
public final class FormerUsers {
  private static final int HASHES = 1 << 20;

  private final AuthRecords.Writer records;
  private final BooleanSupplier isStored;
  private final BitSet names = new BitSet();
  private final Map<String, Long> starts = new TreeMap<>();

  /// Whether a user has been deleted since the last successor was added. It is not replicated.
  private boolean hasNewDeletion = true;

  /// Loads the records.
  ///
  /// @param isStored whether the feature level allows new records
  FormerUsers(EngineView stored, AuthRecords.Writer records, BooleanSupplier isStored) {
    this.records = records;
    this.isStored = isStored;
    AuthRecords.read(
        stored, AuthRecords.FORMER_NAME, (hash, _) -> names.set((int) new WireReader(hash).u64()));
    AuthRecords.read(
        stored, AuthRecords.START, (name, start) -> starts.put(name.toUtf8(), start.u64()));
  }

  private static int hashOf(String name) {
    var crc = new CRC32C();
    crc.update(name.getBytes(StandardCharsets.UTF_8));
    return (int) (crc.getValue() % HASHES);
  }

  /// Whether a user with this name may have been deleted in the current second. A successor begins
  /// at the next full second, so all deletions before its addition lie in an earlier one.
  public boolean mayBeJustDeleted(String name) {
    return hasNewDeletion && names.get(hashOf(name));
  }

  /// Whether a token that was issued at this time may have been meant for a predecessor of a user.
  public boolean predates(long issuedMillis, String user) {
    return issuedMillis < starts.getOrDefault(user, Long.MIN_VALUE);
  }

  void onAdded(String name, long startMillis) {
    if (names.get(hashOf(name)) && startMillis > 0) {
      hasNewDeletion = false;
      starts.put(name, startMillis);
      records.put(startKey(name), AuthRecords.number(startMillis));
    }
  }

  void onRemoved(String name) {
    if (starts.remove(name) != null) {
      records.put(startKey(name), null);
    }
    if (isStored.getAsBoolean()) {
      int hash = hashOf(name);
      names.set(hash);
      hasNewDeletion = true;
      records.put(AuthRecords.key(AuthRecords.FORMER_NAME, AuthRecords.number(hash)), Bytes.EMPTY);
    }
  }

  private static Bytes startKey(String name) {
    return AuthRecords.key(AuthRecords.START, Bytes.utf8(name));
  }

  void write(WireWriter out) {
    names.stream().forEach(out::varint);
    starts.values().forEach(out::varint);
  }
}
