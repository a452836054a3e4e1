package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.store.storage.engine.EngineException;

/// The metadata of a key after a change. It applies until the next change of the key.
///
/// @param mod revision of the change
/// @param sub position of the change within its revision
/// @param create revision that created the key
/// @param version number of puts since the key was created; 0 if the change is a delete
/// @param lease id of the attached lease, or 0
/// @param size length of the encoded `mvccpb.KeyValue`, so that it is known before reading it
public record Version(long mod, int sub, long create, long version, long lease, int size) {
  /// The fixed size that is counted for a version's entries in the engine, in addition to its key
  /// and value.
  public static final int OVERHEAD = 64;

  /// Creates a version whose size is not known yet.
  public Version(long mod, int sub, long create, long version, long lease) {
    this(mod, sub, create, version, lease, 0);
  }

  public static Version deleted(long mod, int sub) {
    return new Version(mod, sub, 0, 0, 0);
  }

  public Version ofSize(int bytes) {
    return new Version(mod, sub, create, version, lease, bytes);
  }

  public Version withoutLease() {
    return lease == 0 ? this : new Version(mod, sub, create, version, 0);
  }

  /// The number of bytes that this version adds to its group's size, as that size is counted for
  /// the quota.
  public long countedBytes() {
    return (long) size + OVERHEAD;
  }

  public boolean isDelete() {
    return version == 0;
  }

  /// Whether the change created the key. Its event has no previous value, even if the same
  /// transaction deleted the key before.
  public boolean isCreation() {
    return version == 1;
  }

  /// Whether this version was created by the change at the given revision and position.
  public boolean isAt(long otherMod, int otherSub) {
    return mod == otherMod && sub == otherSub;
  }

  public static final Codec<Version> CODEC =
      Codec.of(
          (version, out) -> {
            out.varint(version.mod);
            out.varint(version.sub);
            out.varint(version.create);
            out.varint(version.version);
            out.varint(version.lease);
            out.varint(version.size);
          },
          in ->
              new Version(
                  in.count(),
                  (int) in.count(),
                  in.count(),
                  in.count(),
                  in.varint(),
                  (int) in.count()));

  /// Decodes a version that the store has written.
  public static Version ofStored(Bytes bytes) {
    try {
      return CODEC.decode(bytes);
    } catch (MalformedException e) {
      throw new EngineException("corrupt version of a key: " + e.getMessage(), e);
    }
  }
}
