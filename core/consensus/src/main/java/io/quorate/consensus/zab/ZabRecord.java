package io.quorate.consensus.zab;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import java.util.List;

/// The durable state of a member (DSN 2011, section IV: f.p, f.a and the history h).
public sealed interface ZabRecord extends JournalRecord {
  /// The journal record of a member's two epochs.
  ///
  /// @param accepted the acceptedEpoch
  /// @param current the currentEpoch
  record Promised(long accepted, long current) implements ZabRecord {
    @Override
    public boolean holdsSends() {
      return true;
    }

    @Override
    public List<Entry> entries() {
      return List.of();
    }
  }

  /// Replaces the history from index `from` on.
  ///
  /// Without entries, the history begins anew at `from`, and everything before is decided.
  record History(long from, List<Entry> entries) implements ZabRecord {
    @Override
    public boolean holdsSends() {
      return false;
    }
  }

  /// Drops all entries after index `last`.
  record Truncated(long last) implements ZabRecord {
    @Override
    public boolean holdsSends() {
      return false;
    }

    @Override
    public List<Entry> entries() {
      return List.of();
    }
  }

  Codec<JournalRecord> CODEC =
      Codec.of(
          (record, out) -> {
            switch ((ZabRecord) record) {
              case Promised(long accepted, long current) -> {
                out.u8(1);
                out.varint(accepted);
                out.varint(current);
              }
              case History(long from, List<Entry> entries) -> {
                out.u8(2);
                out.varint(from);
                Entry.LIST_CODEC.write(entries, out);
              }
              case Truncated(long last) -> {
                out.u8(3);
                out.varint(last);
              }
            }
          },
          in -> {
            int kind = in.u8();
            return switch (kind) {
              case 1 -> new Promised(in.count(), in.count());
              case 2 -> new History(in.count(), Entry.LIST_CODEC.read(in));
              case 3 -> new Truncated(in.count());
              default -> throw new MalformedException("unknown kind of Zab record: " + kind);
            };
          });
}
