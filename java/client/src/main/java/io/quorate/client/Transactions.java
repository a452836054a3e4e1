package io.quorate.client;

import io.quorate.api.quorate.ListTransactionsRequest;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.TransactionsGrpc;
import java.util.List;
import java.util.TreeMap;

/// Shows and ends the transactions across groups that are not finished. The cluster ends them by
/// itself within seconds, unless a group has no leader.
public final class Transactions {
  private final Calls calls;

  Transactions(Calls calls) {
    this.calls = calls;
  }

  /// Returns all transactions that have locked keys. Includes those that are being committed.
  public List<TransactionStatus> list() {
    return calls
        .read(TransactionsGrpc.getListMethod(), ListTransactionsRequest.getDefaultInstance())
        .getTransactionsList()
        .stream()
        .map(Transactions::status)
        .toList();
  }

  private static TransactionStatus status(io.quorate.api.quorate.TransactionStatus status) {
    var locked = new TreeMap<String, List<ByteSequence>>();
    status
        .getPreparedList()
        .forEach(part ->
            locked.put(part.getGroup(), part.getKeysList().stream().map(Wire::bytes).toList()));
    return new TransactionStatus(
        status.getId(), status.getCoordinator(), status.getCommitted(), locked);
  }

  /// Ends a transaction now. Aborts it unless it is decided. Needs a leader in each of its groups.
  /// Refused with `NOT_FOUND` if no group has locked keys for it.
  ///
  /// @return whether it took effect
  public boolean resolve(String id) {
    var request = ResolveTransactionRequest.newBuilder().setId(id).build();
    return calls.read(TransactionsGrpc.getResolveMethod(), request).getCommitted();
  }
}
