package io.quorate.services.commit;

import com.google.protobuf.ByteString;
import io.quorate.api.quorate.ListTransactionsRequest;
import io.quorate.api.quorate.ListTransactionsResponse;
import io.quorate.api.quorate.PreparedPart;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.ResolveTransactionResponse;
import io.quorate.api.quorate.TransactionStatus;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.base.Bytes;
import io.quorate.node.Callback;
import io.quorate.services.etcd.GroupServices;
import io.quorate.services.etcd.ServedGroup;
import io.quorate.services.groups.GroupKeeper;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.commit.TransactionRecord.Holding;
import io.quorate.store.commit.TransactionRecord.Prepared;
import io.quorate.store.commit.TransactionRecord.Reserved;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import io.quorate.store.request.KeyRange;
import io.quorate.store.request.Request;
import io.quorate.store.request.TransactionId;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists transactions across groups that are not finished, and ends them for an operator.
public final class UnfinishedTransactions {
  public static final MethodTable<UnfinishedTransactions> METHODS =
      MethodTable.of(
          ApiMethod.of(TransactionsGrpc.getListMethod(), Scope.CLUSTER, Right.ROOT_READS)
              .unary(UnfinishedTransactions::list),
          ApiMethod.of(TransactionsGrpc.getResolveMethod(), Scope.CLUSTER, _ -> Demand.ANY_USER)
              .auditGroups(TransactionAccess::groupsOf)
              .needsReplica((request, _) -> TransactionAccess.coordinatorOf(request))
              .unary(UnfinishedTransactions::resolve));

  /// Keys of a transaction that are listed for each group.
  private static final int MAX_LISTED_KEYS = 20;

  /// Groups without a leader do not answer.
  private static final long PATIENCE_NANOS = 2_000_000_000;

  private final ServedGroup served;
  private final GroupKeeper groups;

  /// @param served that of the group `default`
  public UnfinishedTransactions(ServedGroup served, GroupKeeper groups) {
    this.served = served;
    this.groups = groups;
  }

  private void list(Rpc.Metadata metadata, ListTransactionsRequest request, Rpc.Reply reply) {
    whenCurrent(() -> list(reply));
  }

  /// Calls back when this node has caught up with all groups that have a leader. Before, it may
  /// know transactions that ended long ago.
  private void whenCurrent(Runnable then) {
    var all = List.copyOf(groups.all());
    var missing = new TreeSet<Integer>();
    all.forEach(group -> missing.add(group.number()));
    Runnable late =
        () -> {
          if (!missing.isEmpty()) {
            missing.clear();
            then.run();
          }
        };
    for (var group : all) {
      group
          .group()
          .barrier(
              Callback.of(
                  _ -> {
                    if (missing.remove(group.number()) && missing.isEmpty()) {
                      then.run();
                    }
                  },
                  _ -> late.run()));
    }
    served.node().after(PATIENCE_NANOS, late);
  }

  private void list(Rpc.Reply reply) {
    var found = new TreeMap<TransactionId, TransactionStatus.Builder>();
    for (var group : groups.all()) {
      for (var held : group.store().transactions().holding()) {
        var part = PreparedPart.newBuilder().setGroup(group.name());
        keysOf(held)
            .limit(MAX_LISTED_KEYS)
            .map(UnfinishedTransactions::bytes)
            .forEach(part::addKeys);
        found.computeIfAbsent(held.id(), this::statusOf).addPrepared(part);
      }
    }
    found.forEach((id, status) -> status.setCommitted(isCommitted(id)));
    var response = ListTransactionsResponse.newBuilder();
    found.values().forEach(response::addTransactions);
    reply.complete(response);
  }

  private static Stream<Bytes> keysOf(Holding held) {
    return switch (held) {
      case Prepared prepared ->
          prepared.part().writes().success().stream().map(UnfinishedTransactions::keyOf);
      case Reserved reserved -> reserved.ranges().stream().map(KeyRange::from);
    };
  }

  private static Bytes keyOf(Request.Op op) {
    return switch (op) {
      case Request.Put put -> put.key();
      case Request.DeleteRange delete -> delete.key();
      default -> Bytes.EMPTY;
    };
  }

  private static ByteString bytes(Bytes key) {
    return ByteString.copyFrom(key.asByteBuffer());
  }

  private TransactionStatus.Builder statusOf(TransactionId id) {
    return TransactionStatus.newBuilder()
        .setId(id.toString())
        .setCoordinator(groups.nameOf(id.coordinator()));
  }

  /// Whether the coordinator has decided to commit a transaction, and still keeps the decision.
  private boolean isCommitted(TransactionId id) {
    var coordinator = groups.numbered(id.coordinator());
    return coordinator != null
        && coordinator.store().transactions().decisions().stream()
            .anyMatch(each -> each.id().equals(id));
  }

  private void resolve(Rpc.Metadata metadata, ResolveTransactionRequest request, Rpc.Reply reply) {
    try {
      var id = TransactionId.parse(request.getId());
      whenCurrent(() -> resolve(metadata.caller(), id, reply));
    } catch (IllegalArgumentException e) {
      TransactionService.refuse(String.valueOf(e.getMessage()), reply);
    }
  }

  /// Whether the caller is neither root nor the owner of the transaction's session.
  private boolean isOfAnother(Caller caller, TransactionId id) {
    var user = caller.permit().user();
    var coordinator = groups.numbered(id.coordinator());
    return user != null
        && !user.isRoot()
        && (coordinator == null
            || !coordinator.store().guard().isOpen(id.session())
            || coordinator.store().guard().belongsToAnother(id.session(), user.id()));
  }

  private void resolve(Caller caller, TransactionId id, Rpc.Reply reply) {
    if (isOfAnother(caller, id)) {
      reply.fail(Failure.PERMISSION_DENIED);
      return;
    }
    var holding =
        groups.all().stream()
            .filter(each -> each.store().transactions().holding(id) != null)
            .toList();
    if (holding.isEmpty() && isCommitted(id)) {
      answer(true, reply);
      return;
    } else if (holding.isEmpty()) {
      reply.fail(
          Code.NOT_FOUND.number(),
          "quorate: transaction %s is not prepared in any group: see quorate txn list"
              .formatted(id));
      return;
    }
    groups.find(
        id.coordinator(),
        why -> reply.fail(why),
        coordinator -> {
          if (coordinator == null) {
            finish(id, null, holding, reply);
            return;
          }
          var held = holding.getFirst().store().transactions().holding(id);
          TransactionEnd.settle(
              caller,
              coordinator,
              id,
              held == null ? 0 : held.acknowledged(),
              ServedGroup.replyTo(
                  reply,
                  outcome -> {
                    if (TransactionEnd.isOpen(outcome)) {
                      served.answer(outcome, reply);
                    } else {
                      finish(id, coordinator, holding, reply);
                    }
                  }));
        });
  }

  /// @param coordinator null if it is deleted
  private void finish(
      TransactionId id,
      @Nullable GroupServices coordinator,
      List<GroupServices> holding,
      Rpc.Reply reply) {
    var next = holding.getFirst();
    long position =
        coordinator == null
            ? 0
            : coordinator.store().transactions().decidedPosition(id, next.number());
    boolean isCommitted = isCommitted(id);
    TransactionEnd.finish(
        new LocalParty(next),
        id,
        position,
        ServedGroup.replyTo(
            reply,
            outcome -> {
              if (holding.size() > 1) {
                finish(id, coordinator, holding.subList(1, holding.size()), reply);
              } else {
                answer(isCommitted, reply);
              }
            }));
  }

  private static void answer(boolean isCommitted, Rpc.Reply reply) {
    var response = ResolveTransactionResponse.newBuilder().setCommitted(isCommitted).build();
    reply.complete(Bytes.of(response.toByteArray()));
  }
}
