package io.quorate.store.cluster.following;

import io.quorate.base.Codec;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.Action;
import java.util.List;

/// A batch of the next changes from the running etcd that a group follows. The group skips changes
/// that it already has, so a part can be repeated, and two processes can send the same history.
///
/// @param token the present [Following#token]
/// @param changes all changes after `from`, up to `to`. A revision may continue in the next part
/// @param leases new leases, and those that have ended
/// @param compacted the revision up to which etcd has compacted; 0 if it is unknown
/// @param sourceRevision the newest revision that etcd is known to have
public record FeedPart(
    long token,
    Position from,
    List<LoadPart.KeyChange> changes,
    Position to,
    List<LoadPart.Lease> leases,
    long compacted,
    long sourceRevision)
    implements Action.Writing {
  public static final Codec<FeedPart> CODEC =
      Codec.of(
          (part, out) -> {
            out.u64(part.token);
            Position.CODEC.write(part.from, out);
            out.list(part.changes, LoadPart.KeyChange::write);
            Position.CODEC.write(part.to, out);
            out.list(part.leases, LoadPart.Lease::write);
            out.varint(part.compacted);
            out.varint(part.sourceRevision);
          },
          in ->
              new FeedPart(
                  in.u64(),
                  Position.CODEC.read(in),
                  in.list(1, LoadPart.KeyChange::read),
                  Position.CODEC.read(in),
                  in.list(Long.BYTES, LoadPart.Lease::read),
                  in.count(),
                  in.count()));

  @Override
  public void declareReads(Reads reads) {
    changes.forEach(change -> reads.versionOf(change.key()));
  }
}
