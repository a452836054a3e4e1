package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;

/// Removes a group from the directory of groups.
///
/// @param number the number of the group, so that a delayed command does not delete a new group
///   with the same name. A log from before [FeatureLevel#NUMBERED_DELETIONS] has [#ANY]
public record GroupDeletion(String name, long number) {
  public static final long ANY = 0;

  public static final Codec<GroupDeletion> CODEC =
      Codec.of(
          (deletion, out) -> {
            out.string(deletion.name);
            if (deletion.number != ANY) {
              out.varint(deletion.number);
            }
          },
          in -> new GroupDeletion(in.string(), in.remaining() == 0 ? ANY : in.count()));
}
