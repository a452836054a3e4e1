package io.quorate.store.auth;

import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.store.command.Command;
import io.quorate.store.command.TransactionCommands;
import io.quorate.store.request.Request;
import java.util.Set;
import java.util.TreeSet;

/// Finds the leases that a command revokes, or to which it may attach keys or a session.
final class NamedLeases {
  private NamedLeases() {}

  static Set<Long> of(Command command) {
    var leases = new TreeSet<Long>();
    var request = command.request();
    try {
      switch (command.type()) {
        case PUT -> collect(Request.Put.read(request), leases);
        case TXN -> collect(Request.Txn.read(request), leases);
        case TXN_PREPARE ->
            collect(TransactionCommands.Prepare.CODEC.decode(request).part().writes(), leases);
        case TXN_DECIDE ->
            collect(TransactionCommands.Decide.CODEC.decode(request).part().writes(), leases);
        case LEASE_REVOKE -> leases.add(Request.LeaseRevoke.read(request).id());
        case OPEN_SESSION -> leases.add(new WireReader(request).u64());
        default -> {}
      }
    } catch (MalformedException e) {
      // The command will fail without using a lease.
    }
    leases.remove(0L);
    return leases;
  }

  private static void collect(Request.Op op, Set<Long> leases) {
    if (op instanceof Request.Put put) {
      leases.add(put.lease());
    } else if (op instanceof Request.Txn txn) {
      txn.success().forEach(each -> collect(each, leases));
      txn.failure().forEach(each -> collect(each, leases));
    }
  }
}
