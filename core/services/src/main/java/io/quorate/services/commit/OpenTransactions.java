package io.quorate.services.commit;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.InvariantException;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.Holding;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.Reserved;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/// What one group knows about unfinished transactions, as far as an operator needs it.
///
/// @param held the transactions that have locked keys in the group
/// @param committed those whose commit the group still keeps
/// @param ballots those of the held transactions on which the group has voted yes
record OpenTransactions(List<Held> held, List<TransactionId> committed, List<Ballot> ballots) {
  /// The maximum number of a transaction's keys that are listed for each group.
  private static final int MAX_LISTED_KEYS = 20;

  /// A transaction that has locked keys in the group.
  ///
  /// @param acknowledged see [Holding#acknowledged]
  /// @param keys the first keys that the transaction will write, or has reserved
  record Held(TransactionId id, long acknowledged, List<Bytes> keys) {
    private static Held of(Holding held) {
      Stream<Bytes> keys =
          switch (held) {
            case Prepared prepared ->
                prepared.part().writes().success().stream().map(TransactionPart::keyOf);
            case Reserved reserved -> reserved.ranges().stream().map(KeyRange::from);
          };
      return new Held(held.id(), held.acknowledged(), keys.limit(MAX_LISTED_KEYS).toList());
    }

    private void write(WireWriter out) {
      TransactionId.CODEC.write(id, out);
      out.u64(acknowledged);
      out.list(keys, (key, to) -> to.bytes(key));
    }

    private static Held read(WireReader in) throws MalformedException {
      return new Held(TransactionId.CODEC.read(in), in.u64(), in.list(1, WireReader::bytes));
    }
  }

  static final Codec<OpenTransactions> CODEC =
      Codec.of(
          (open, out) -> {
            out.list(open.held, Held::write);
            out.list(open.committed, TransactionId.CODEC::write);
            // Version 0.9.0 knows no ballots, and no group votes while such a node is left.
            if (!open.ballots.isEmpty()) {
              out.list(open.ballots, Ballot.CODEC::write);
            }
          },
          in ->
              new OpenTransactions(
                  in.list(1, Held::read),
                  in.list(1, TransactionId.CODEC::read),
                  in.remaining() == 0 ? List.of() : in.list(1, Ballot.CODEC::read)));

  static OpenTransactions decode(Bytes answer) {
    try {
      return CODEC.decode(answer);
    } catch (MalformedException e) {
      throw new InvariantException("a node has sent unreadable transactions: " + e.getMessage());
    }
  }

  static OpenTransactions of(Transactions transactions) {
    return new OpenTransactions(
        transactions.holding().stream().map(Held::of).toList(),
        transactions.decisions().stream().map(Committed::id).toList(),
        transactions.holding().stream().flatMap(each -> Stream.ofNullable(each.ballot())).toList());
  }
}
