package io.quorate.store.cluster.users;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.store.storage.mvcc.KeyRange;

/// The right to read or write a range of keys in one group.
///
/// @param group the group's number, so that a later group with the same name inherits nothing
/// @param rangeEnd as in requests: empty for a single key, a zero byte for no end
public record Permission(int group, Type type, Bytes key, Bytes rangeEnd) {
  /// The number of the group `default`.
  public static final int DEFAULT_GROUP = 1;

  /// The kinds of access, with their numbers in etcd's API.
  public enum Type {
    READ(0),
    WRITE(1),
    READWRITE(2);

    private final int number;

    Type(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// Returns the type with the given number in etcd's API.
    ///
    /// @throws MalformedException if no type has this number
    public static Type of(int number) throws MalformedException {
      for (var type : values()) {
        if (type.number == number) {
          return type;
        }
      }
      throw new MalformedException("unknown type of permission " + number);
    }
  }

  public static final Codec<Permission> CODEC =
      Codec.of(
          (permission, out) -> {
            out.u32(permission.group);
            out.u8(permission.type.number);
            out.bytes(permission.key);
            out.bytes(permission.rangeEnd);
          },
          in ->
              new Permission(
                  in.u32(), Type.of(in.u8()), in.bytes().compact(), in.bytes().compact()));

  public KeyRange keys() {
    return KeyRange.of(key, rangeEnd);
  }

  /// Whether this permission covers at least one key (etcd-A11).
  public boolean isValid() {
    return !key.isEmpty() && !keys().isEmpty();
  }

  /// Returns a copy of this permission that applies to another group.
  public Permission in(int other) {
    return new Permission(other, type, key, rangeEnd);
  }

  public boolean hasKeysOf(Permission other) {
    return group == other.group && key.equals(other.key) && rangeEnd.equals(other.rangeEnd);
  }
}
