package io.quorate.store.etcd.command;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The decoded request of a [Command] that names keys or leases. The request declares these keys
/// and leases through this interface. The checks of rights, the waits for locks and backups, and
/// the fetching of keys rely on that declaration alone.
///
/// Each action implements one of four kinds: [Writing], [OfPart], [Naming] or [Loading].
public sealed interface Action {
  /// The action of a request that is malformed, or that names neither a key nor an existing lease.
  Action NONE = new Naming() {};

  /// The action of a decoded request; [#NONE] if the request is no action.
  static Action of(@Nullable Object request) {
    return request instanceof Action action ? action : NONE;
  }

  /// Reports to `reads` the keys that this action reads when it is applied.
  void declareReads(Reads reads);

  /// Adds the leases that the action revokes, or to which it may attach keys or a session. The id 0
  /// means no lease.
  default void declareLeases(Set<Long> leases) {}

  /// The keys on which the lock of a transaction across groups would block this action.
  ///
  /// @throws IllegalArgumentException if locks never block this kind of action
  default Footprint footprint() {
    throw new IllegalArgumentException("no lock stops " + getClass().getName());
  }

  /// Returns the leases that this action names. The sender of the command must be allowed to use
  /// them.
  default Set<Long> namedLeases() {
    var leases = new TreeSet<Long>();
    declareLeases(leases);
    leases.remove(0L);
    return leases;
  }

  /// Receives what an action reads.
  interface Reads {
    void op(Request.Op op);

    void part(TransactionPart part);

    void keysOf(long lease);

    /// Declares that the action reads the live version of a key, but not its value.
    void versionOf(Bytes key);

    /// Declares that the action reads the live version of a key and its value.
    void valueOf(Bytes key);
  }

  /// An action that changes keys as soon as it is applied. So it waits while a backup pauses
  /// writes.
  non-sealed interface Writing extends Action {}

  /// An action that checks a group's part of a transaction across groups. It does not wait while a
  /// backup pauses writes, because the backup delays the start of the whole transaction instead.
  non-sealed interface OfPart extends Action {
    TransactionPart part();

    @Override
    default void declareReads(Reads reads) {
      reads.part(part());
    }

    @Override
    default void declareLeases(Set<Long> leases) {
      addLeases(part().writes(), leases);
    }

    @Override
    default Footprint footprint() {
      return Footprint.of(part());
    }
  }

  /// An action that may name keys or leases, but needs no key fetched. No backup waits for it.
  non-sealed interface Naming extends Action {
    @Override
    default void declareReads(Reads reads) {}
  }

  /// An action that fills a restored group, which has no clients, locks or backups yet.
  non-sealed interface Loading extends Action {}

  /// Adds the leases that the puts of an operation name.
  static void addLeases(Request.Op op, Set<Long> leases) {
    switch (op) {
      case Request.Put put -> leases.add(put.lease());
      case Request.Txn txn -> {
        txn.success().forEach(each -> addLeases(each, leases));
        txn.failure().forEach(each -> addLeases(each, leases));
      }
      case Request.DeleteRange _, Request.Range _, Request.Nothing _ -> {}
    }
  }
}
