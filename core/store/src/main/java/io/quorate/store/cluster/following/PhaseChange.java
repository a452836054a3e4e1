package io.quorate.store.cluster.following;

import io.quorate.base.Codec;

/// Changes the phase of a migration from etcd. A repeated change succeeds, and has no effect.
///
/// @param token the present [Following#token]
/// @param revision for the phases `STOPPING` and `OPEN`, the last revision of etcd
public record PhaseChange(
    long token, long nextToken, Following.Phase phase, Following.Source source, long revision) {
  public static final Codec<PhaseChange> CODEC =
      Codec.of(
          (change, out) -> {
            out.u64(change.token);
            out.u64(change.nextToken);
            Following.Phase.CODEC.write(change.phase, out);
            Following.Source.CODEC.write(change.source, out);
            out.varint(change.revision);
          },
          in ->
              new PhaseChange(
                  in.u64(),
                  in.u64(),
                  Following.Phase.CODEC.read(in),
                  Following.Source.CODEC.read(in),
                  in.count()));
}
