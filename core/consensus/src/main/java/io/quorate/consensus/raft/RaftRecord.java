package io.quorate.consensus.raft;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The durable state of a member (thesis figure 3.1, "persistent state on all servers").
public sealed interface RaftRecord extends JournalRecord {
  /// The current term and the vote in it, in one atomic record.
  record Hard(long term, @Nullable ReplicaId vote) implements RaftRecord {
    @Override
    public boolean holdsSends() {
      return true;
    }

    @Override
    public List<Entry> entries() {
      return List.of();
    }
  }

  /// Replaces the log from index `from` on. Truncation and append are one atomic record.
  ///
  /// Without entries, the log begins anew at `from`: the replica has caught up to there, and the
  /// journaled entries belong to another history (R15).
  record Log(long from, List<Entry> entries) implements RaftRecord {
    @Override
    public boolean holdsSends() {
      return false;
    }
  }

  Codec<JournalRecord> CODEC =
      Codec.of(
          (record, out) -> {
            switch ((RaftRecord) record) {
              case Hard(long term, @Nullable ReplicaId vote) -> {
                out.u8(1);
                out.varint(term);
                out.bool(vote != null);
                if (vote != null) {
                  ReplicaId.CODEC.write(vote, out);
                }
              }
              case Log(long from, List<Entry> entries) -> {
                out.u8(2);
                out.varint(from);
                Entry.LIST_CODEC.write(entries, out);
              }
            }
          },
          in -> {
            int kind = in.u8();
            return switch (kind) {
              case 1 -> new Hard(in.count(), in.bool() ? ReplicaId.CODEC.read(in) : null);
              case 2 -> new Log(in.count(), Entry.LIST_CODEC.read(in));
              default -> throw new MalformedException("unknown kind of Raft record: " + kind);
            };
          });
}
