package io.quorate.store.etcd.command;

import io.quorate.base.Codec;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;

/// The sender of a command and its rights, as the command carries them.
///
/// @param version the version of the policy which allowed the command
/// @param user the user's id; 0 if authentication was off
/// @param writable the ranges that the user may write, if the command names a lease
public record Authority(long version, long user, boolean isRoot, List<KeyRange> writable) {
  /// The authority of any client in a cluster that never had users.
  public static final Authority ANONYMOUS = new Authority(0, 0, false, List.of());

  /// The authority of a node itself. No policy applies to its commands.
  public static final Authority NODE = new Authority(0, 0, true, List.of());

  private static final long MAX_RANGE_BYTES = 256 << 10;

  /// The codec of an authority. The encoding starts with a number: twice the policy's version, plus
  /// one if a user follows. [#NODE] is just 1. Releases that do not support users ignore this
  /// number.
  public static final Codec<Authority> CODEC =
      Codec.of(
          (authority, out) -> {
            out.varint(authority.version << 1 | (authority.user != 0 || authority.isRoot ? 1 : 0));
            if (authority.user != 0) {
              out.varint(authority.user);
              out.bool(authority.isRoot);
              KeyRange.LIST_CODEC.write(authority.writable, out);
            }
          },
          in -> {
            long head = in.varint();
            if (head == 0 || head == 1) {
              return head == 0 ? ANONYMOUS : NODE;
            }
            return (head & 1) == 0
                ? new Authority(head >>> 1, 0, false, List.of())
                : new Authority(head >>> 1, in.count(), in.bool(), KeyRange.LIST_CODEC.read(in));
          });

  public boolean isOfNode() {
    return isRoot && user == 0;
  }

  /// Whether the sender is a user without the role `root`, to whom the access rules for sessions
  /// and leases apply.
  public boolean isRestricted() {
    return user != 0 && !isRoot;
  }

  /// Whether the writable ranges of this authority would make a command too large.
  public boolean isTooLarge() {
    long size = 0;
    for (var range : writable) {
      size += 2L + range.from().length() + (range.to() == null ? 1 : range.to().length());
    }
    return size > MAX_RANGE_BYTES;
  }
}
