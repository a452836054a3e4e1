package io.quorate.store.command;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// Removes a group from the directory of groups.
///
/// @param number the number of the group, so that a late command spares a new group with the same
///   name. Below [FeatureLevel#NUMBERED_DELETIONS] it must be [#ANY]
public record GroupDeletion(String name, long number) {
  public static final long ANY = 0;

  public static final Codec<GroupDeletion> CODEC =
      new Codec<>() {
        @Override
        public void write(GroupDeletion deletion, WireWriter out) {
          out.string(deletion.name);
          if (deletion.number != ANY) {
            out.varint(deletion.number);
          }
        }

        @Override
        public GroupDeletion read(WireReader in) throws MalformedException {
          return new GroupDeletion(in.string(), in.remaining() == 0 ? ANY : in.count());
        }
      };
}
