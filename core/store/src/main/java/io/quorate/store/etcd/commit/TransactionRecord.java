package io.quorate.store.etcd.commit;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a group stores about a transaction across groups.
public sealed interface TransactionRecord {
  TransactionId id();

  /// The attempt that the record belongs to. Its number is 0 unless groups vote on it.
  default Attempt attempt() {
    return new Attempt(id(), 0);
  }

  /// The record of a transaction that has locked keys in this group.
  sealed interface Holding extends TransactionRecord {
    /// The sequence number up to which the client needs no more answers.
    long acknowledged();

    /// What the group has voted yes on; null if it has not voted.
    default @Nullable Ballot ballot() {
      return null;
    }
  }

  /// The transaction is prepared in this group, which has locked its keys and stored its writes.
  ///
  /// @param position the position of the command which prepared it. A transaction may be prepared
  ///   several times, and its decision names the prepares that count
  /// @param leases the leases of its keys, which must not end before the transaction does
  /// @param leastRevision see [Verdict.Yes]; 0 in a two-phase commit
  record Prepared(
      TransactionId id,
      long position,
      long acknowledged,
      List<Long> leases,
      TransactionPart part,
      @Nullable Ballot ballot,
      long leastRevision)
      implements Holding {
    public Prepared {
      leases = List.copyOf(leases);
    }

    @Override
    public Attempt attempt() {
      return ballot == null ? Holding.super.attempt() : ballot.attempt();
    }
  }

  /// The transaction has reserved keys before it reads them, because earlier attempts have met
  /// conflicts.
  record Reserved(TransactionId id, long acknowledged, List<KeyRange> ranges) implements Holding {
    public Reserved {
      ranges = List.copyOf(ranges);
    }
  }

  /// The record of a commit. It is kept until no other group holds a prepare of it. After a commit
  /// by votes each group has one, and after a two-phase commit only the coordinator.
  ///
  /// @param participants the groups with a prepare
  record Committed(Attempt attempt, List<PreparedGroup> participants) implements TransactionRecord {
    public Committed {
      participants = List.copyOf(participants);
    }

    @Override
    public TransactionId id() {
      return attempt.id();
    }

    public boolean isByVotes() {
      return attempt.number() != 0;
    }

    /// The command that has a group apply this commit.
    public Command commandFor(int group) {
      return isByVotes()
          ? VoteCommands.End.commit(attempt, participants).command()
          : new TransactionCommands.Finish(id(), positionIn(group)).command();
    }

    /// The position of the prepare that this decision commits in a group; 0 if there is none.
    public long positionIn(int group) {
      for (var each : participants) {
        if (each.group == group) {
          return each.position;
        }
      }
      return 0;
    }
  }

  /// The group has voted no on an attempt, or counts as having done so.
  ///
  /// @param index the index of the log entry that has made this record
  record Refused(Attempt attempt, long index) implements TransactionRecord {
    @Override
    public TransactionId id() {
      return attempt.id();
    }
  }

  /// The log index up to which the group has forgotten its [Refused] records.
  record Floor(long index) implements TransactionRecord {
    /// Serves only as the key of the record. No transaction has it, because no group has number 0.
    private static final TransactionId KEY = new TransactionId(0, 0, 1);

    @Override
    public TransactionId id() {
      return KEY;
    }
  }

  /// The group is about to be deleted, and takes part in no further transaction.
  ///
  /// @param isFinal whether any node may finish the deletion, without its client. This is false for
  ///   a deletion that version 0.2.0 left unfinished, because clients may have used the group ever
  ///   since
  /// @param successor the number of the restored group that is about to replace this one; 0 in a
  ///   deletion. The group opens again if that restore fails
  /// @param deletion the change in `default` that is about to delete this group; null if there is
  ///   none. The group opens again if that change is cancelled
  record Closed(boolean isFinal, int successor, @Nullable TransactionId deletion)
      implements TransactionRecord {
    private static final TransactionId NONE = new TransactionId(0, 0, 0);

    @Override
    public TransactionId id() {
      return NONE;
    }
  }

  /// A group in which a transaction is prepared.
  ///
  /// @param position the log position of the command that prepared it: see [Prepared]
  record PreparedGroup(int group, long position) {
    public static final Codec<List<PreparedGroup>> LIST_CODEC =
        Codec.<PreparedGroup>of(
                (each, out) -> {
                  out.u32(each.group);
                  out.varint(each.position);
                },
                in -> new PreparedGroup(in.u32(), in.count()))
            .list(5);
  }

  Codec<TransactionRecord> CODEC =
      new Codec<>() {
        private static final int PREPARED = 1;
        private static final int COMMITTED = 2;
        private static final int CLOSED = 3;
        private static final int RESERVED = 4;
        private static final int CLOSED_FINALLY = 5;
        private static final int SUSPENDED = 6;
        private static final int SUSPENDED_FOR_DELETION = 7;
        private static final int VOTED_YES = 8;
        private static final int COMMITTED_BY_VOTES = 9;
        private static final int REFUSED = 10;
        private static final int FLOOR = 11;

        @Override
        public void write(TransactionRecord record, WireWriter out) {
          switch (record) {
            case Prepared prepared -> {
              out.u8(prepared.ballot == null ? PREPARED : VOTED_YES);
              TransactionId.CODEC.write(prepared.id, out);
              out.varint(prepared.position);
              out.varint(prepared.acknowledged);
              out.list(prepared.leases, (lease, to) -> to.u64(lease));
              TransactionPart.CODEC.write(prepared.part, out);
              if (prepared.ballot != null) {
                Ballot.CODEC.write(prepared.ballot, out);
                out.varint(prepared.leastRevision);
              }
            }
            case Committed committed when committed.isByVotes() -> {
              out.u8(COMMITTED_BY_VOTES);
              Attempt.CODEC.write(committed.attempt, out);
              PreparedGroup.LIST_CODEC.write(committed.participants, out);
            }
            case Refused(var attempt, long index) -> {
              out.u8(REFUSED);
              Attempt.CODEC.write(attempt, out);
              out.varint(index);
            }
            case Floor(long index) -> {
              out.u8(FLOOR);
              out.varint(index);
            }
            case Committed committed -> {
              out.u8(COMMITTED);
              TransactionId.CODEC.write(committed.id(), out);
              PreparedGroup.LIST_CODEC.write(committed.participants, out);
            }
            case Closed(_, _, var deletion) when deletion != null -> {
              out.u8(SUSPENDED_FOR_DELETION);
              TransactionId.CODEC.write(deletion, out);
            }
            case Closed(_, int successor, _) when successor != 0 -> {
              out.u8(SUSPENDED);
              out.u32(successor);
            }
            case Closed(boolean isFinal, _, _) -> out.u8(isFinal ? CLOSED_FINALLY : CLOSED);
            case Reserved reserved -> {
              out.u8(RESERVED);
              TransactionId.CODEC.write(reserved.id, out);
              out.varint(reserved.acknowledged);
              KeyRange.LIST_CODEC.write(reserved.ranges, out);
            }
          }
        }

        @Override
        public TransactionRecord read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case PREPARED, VOTED_YES ->
                new Prepared(
                    TransactionId.CODEC.read(in),
                    in.count(),
                    in.count(),
                    leases(in),
                    TransactionPart.CODEC.read(in),
                    kind == PREPARED ? null : Ballot.CODEC.read(in),
                    kind == PREPARED ? 0 : in.count());
            case COMMITTED ->
                new Committed(
                    new Attempt(TransactionId.CODEC.read(in), 0),
                    PreparedGroup.LIST_CODEC.read(in));
            case COMMITTED_BY_VOTES ->
                new Committed(Attempt.CODEC.read(in), PreparedGroup.LIST_CODEC.read(in));
            case REFUSED -> new Refused(Attempt.CODEC.read(in), in.count());
            case FLOOR -> new Floor(in.count());
            case CLOSED, CLOSED_FINALLY -> new Closed(kind == CLOSED_FINALLY, 0, null);
            case SUSPENDED -> new Closed(false, in.u32(), null);
            case SUSPENDED_FOR_DELETION -> new Closed(false, 0, TransactionId.CODEC.read(in));
            case RESERVED ->
                new Reserved(
                    TransactionId.CODEC.read(in), in.count(), KeyRange.LIST_CODEC.read(in));
            default -> throw new MalformedException("unknown kind of transaction record: " + kind);
          };
        }

        private static List<Long> leases(WireReader in) throws MalformedException {
          return in.list(Long.BYTES, WireReader::u64);
        }
      };

  RecordType<TransactionRecord> RECORDS = RecordType.of(MetaKey.TRANSACTION, CODEC);

  /// Writes a record to the memtable, where it replaces any record of the same attempt.
  static void put(Memtable memtable, TransactionRecord record) {
    int bytes = record instanceof Prepared held ? held.part().encodedWrites().length() : 0;
    RECORDS.put(memtable, keyOf(record), record, bytes);
  }

  static void delete(Memtable memtable, TransactionRecord record) {
    RECORDS.put(memtable, keyOf(record), null, 0);
  }

  private static Bytes keyOf(TransactionRecord record) {
    var attempt = record.attempt();
    return MetaKey.TRANSACTION.with(
        attempt.number() == 0
            ? TransactionId.CODEC.encode(attempt.id())
            : Attempt.CODEC.encode(attempt));
  }
}
