package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;

/// Changes the [Restores] in the directory of groups. Each step needs
/// [io.quorate.base.FeatureLevel#HOMES].
public sealed interface RestoreStep {
  /// Begins a restore by creating a group that calls cannot reach yet. The command's outcome has
  /// the number of the new group.
  ///
  /// @param group its name is the one that the group gets when the restore finishes
  /// @param setup takes effect together with the name
  /// @param replaces whether a group that has this name by then is deleted
  /// @param recovered in a recovery, the number of the only group that may be replaced; zero
  ///   otherwise. A recovery needs [io.quorate.base.FeatureLevel#PLACEMENT]
  /// @param tenant if a tenant's administrator restores the group, the number of the tenant's
  ///   group, which is the only one that may be replaced; otherwise 0. It is stored negated in
  ///   place of `recovered`, and needs [io.quorate.base.FeatureLevel#REVISION_FLOOR]
  record Begin(GroupEntry group, GroupSetup setup, boolean replaces, int recovered, int tenant)
      implements RestoreStep {
    static final Codec<Begin> CODEC =
        Codec.of(
            (begin, out) -> {
              GroupEntry.CODEC.write(begin.group, out);
              out.bytes(GroupSetup.CODEC.encode(begin.setup));
              out.bool(begin.replaces);
              out.u32(begin.recovered - begin.tenant);
            },
            in -> {
              var group = GroupEntry.CODEC.read(in);
              var setup = GroupSetup.CODEC.decode(in.bytes());
              boolean replaces = in.bool();
              int only = in.u32();
              return new Begin(group, setup, replaces, Math.max(only, 0), Math.max(-only, 0));
            });
  }

  /// Finishes a restore by giving the restored group its name. The group's last `LoadPart` must be
  /// decided.
  record Finish(int group) implements RestoreStep {}

  /// Deletes a group that is being restored. Does nothing if the restore has finished.
  record Cancel(int group) implements RestoreStep {}

  Codec<RestoreStep> CODEC =
      Codec.of(
          (step, out) -> {
            switch (step) {
              case Begin begin -> {
                out.u8(1);
                Begin.CODEC.write(begin, out);
              }
              case Finish(int group) -> {
                out.u8(2);
                out.u32(group);
              }
              case Cancel(int group) -> {
                out.u8(3);
                out.u32(group);
              }
            }
          },
          in ->
              switch (in.u8()) {
                case 1 -> Begin.CODEC.read(in);
                case 2 -> new Finish(in.u32());
                case 3 -> new Cancel(in.u32());
                default -> throw new MalformedException("unknown step of a restore");
              });
}
