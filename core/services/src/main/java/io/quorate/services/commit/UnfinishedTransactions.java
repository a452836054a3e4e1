package io.quorate.services.commit;

import com.google.protobuf.ByteString;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ListTransactionsRequest;
import io.quorate.api.quorate.ListTransactionsResponse;
import io.quorate.api.quorate.PreparedPart;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.ResolveTransactionResponse;
import io.quorate.api.quorate.TransactionStatus;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.node.requests.Countdown;
import io.quorate.services.commit.Participants.Report;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lists transactions across groups that are not finished, and ends them for an operator.
public final class UnfinishedTransactions {
  public static final MethodTable<UnfinishedTransactions> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  TransactionsGrpc.getListMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.ROOT_READS)
              .unary(UnfinishedTransactions::list),
          ApiMethod.of(
                  TransactionsGrpc.getResolveMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_CLUSTER,
                  _ -> Demand.ANY_USER)
              .auditGroups(TransactionAccess::groupsOf)
              .needsReplica((request, _) -> TransactionAccess.coordinatorOf(request))
              .unary(UnfinishedTransactions::resolve));

  /// The locks of one transaction in a group.
  private record Locks(Participant group, OpenTransactions.Held held, List<Ballot> ballots) {}

  private final ServedGroup served;
  private final GroupRegistry groups;
  private final Participants participants;

  /// Creates the service that lists and resolves unfinished transactions.
  ///
  /// @param served the group `default`
  public UnfinishedTransactions(
      ServedGroup served, GroupRegistry groups, Participants participants) {
    this.served = served;
    this.groups = groups;
    this.participants = participants;
  }

  private void list(Rpc.Metadata metadata, ListTransactionsRequest request, Rpc.Reply reply) {
    participants.survey(participants.allNumbers(), reports -> reply.complete(listOf(reports)));
  }

  private ListTransactionsResponse.Builder listOf(Collection<Report> reports) {
    var found = new TreeMap<TransactionId, TransactionStatus.Builder>();
    var committed = new TreeSet<TransactionId>();
    for (var report : reports) {
      committed.addAll(report.open().committed());
      for (var held : report.open().held()) {
        var part = PreparedPart.newBuilder().setGroup(report.group().name());
        held.keys().forEach(key -> part.addKeys(ByteString.copyFrom(key.asByteBuffer())));
        found.computeIfAbsent(held.id(), this::statusOf).addPrepared(part);
      }
    }
    var response = ListTransactionsResponse.newBuilder();
    found.forEach(
        (id, status) -> response.addTransactions(status.setCommitted(committed.contains(id))));
    return response;
  }

  private TransactionStatus.Builder statusOf(TransactionId id) {
    return TransactionStatus.newBuilder()
        .setId(id.toString())
        .setCoordinator(groups.nameOf(id.coordinator()));
  }

  /// Whether the coordinator has decided to commit a transaction, and still keeps the decision.
  private boolean isCommitted(TransactionId id) {
    var coordinator = groups.numbered(id.coordinator());
    return coordinator != null && coordinator.store().transactions().decision(id) != null;
  }

  private void resolve(Rpc.Metadata metadata, ResolveTransactionRequest request, Rpc.Reply reply) {
    try {
      var id = TransactionId.parse(request.getId());
      findLocks(id, holding -> resolve(metadata.caller(), id, holding, reply));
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
            || !coordinator.store().authorizer().isOpen(id.session())
            || coordinator.store().authorizer().belongsToAnother(id.session(), user.id()));
  }

  /// Finds the groups in which a transaction holds locks. The groups are asked twice, because the
  /// transaction may end while a silent group delays the first survey. Its decision would then be
  /// forgotten, and the transaction would look aborted.
  private void findLocks(TransactionId id, Consumer<List<Locks>> then) {
    participants.survey(
        participants.allNumbers(),
        all -> {
          var holders = locksOf(id, all).stream().map(each -> each.group.number()).toList();
          participants.survey(holders, reports -> then.accept(locksOf(id, reports)));
        });
  }

  private static List<Locks> locksOf(TransactionId id, Collection<Report> reports) {
    var all = new ArrayList<Locks>();
    for (var report : reports) {
      var ballots =
          report.open().ballots().stream().filter(each -> each.attempt().id().equals(id)).toList();
      report.open().held().stream()
          .filter(held -> held.id().equals(id))
          .forEach(held -> all.add(new Locks(report.group(), held, ballots)));
    }
    return all;
  }

  private void resolve(Caller caller, TransactionId id, List<Locks> holding, Rpc.Reply reply) {
    if (isOfAnother(caller, id)) {
      reply.fail(Failure.PERMISSION_DENIED);
      return;
    }
    if (holding.isEmpty() && isCommitted(id)) {
      answer(true, reply);
      return;
    } else if (holding.isEmpty()) {
      reply.fail(
          Failure.TRANSACTION_NOT_FOUND,
          "quorate: transaction %s is not prepared in any group: see quorate txn list"
              .formatted(id));
      return;
    }
    var results = new ArrayList<Resolution.Result>();
    Countdown.forAll(
        holding.stream().flatMap(each -> each.ballots.stream()).toList(),
        (ballot, done) ->
            Resolution.end(
                participants,
                ballot,
                result -> {
                  results.add(result);
                  done.run();
                }),
        () -> onVotesCounted(caller, id, holding, results, reply));
  }

  private void onVotesCounted(
      Caller caller,
      TransactionId id,
      List<Locks> holding,
      List<Resolution.Result> results,
      Rpc.Reply reply) {
    var silent =
        results.stream().mapToInt(Resolution.Result::silent).filter(each -> each != 0).min();
    if (silent.isPresent()) {
      reply.fail(
          Failure.UNFINISHED,
          "quorate: transaction %s needs group %s, which has not answered: see quorate status"
              .formatted(id, groups.nameOf(silent.getAsInt())));
    } else if (results.stream().anyMatch(Resolution.Result::commits)) {
      answer(true, reply);
    } else {
      settle(caller, id, holding, reply);
    }
  }

  private void settle(Caller caller, TransactionId id, List<Locks> holding, Rpc.Reply reply) {
    groups.find(
        id.coordinator(),
        reply::fail,
        coordinator -> {
          if (coordinator == null) {
            finish(id, null, holding, false, reply);
            return;
          }
          TransactionEnd.settle(
              caller,
              coordinator,
              id,
              holding.getFirst().held.acknowledged(),
              ServedGroup.replyTo(
                  reply,
                  outcome -> {
                    if (TransactionEnd.isOpen(outcome)) {
                      served.answer(outcome, reply);
                    } else {
                      boolean isCommitted =
                          isCommitted(id) || outcome instanceof Outcome.Settled(Outcome.Done _, _);
                      finish(id, coordinator, holding, isCommitted, reply);
                    }
                  }));
        });
  }

  /// Applies the coordinator's decision in each group in which the transaction holds locks, one
  /// group after another.
  ///
  /// @param coordinator null if the coordinator is deleted
  private void finish(
      TransactionId id,
      @Nullable ServedGroup coordinator,
      List<Locks> holding,
      boolean isCommitted,
      Rpc.Reply reply) {
    var next = holding.getFirst().group;
    long position =
        coordinator == null
            ? 0
            : coordinator.store().transactions().decidedPosition(id, next.number());
    TransactionEnd.finish(
        next,
        id,
        position,
        ServedGroup.replyTo(
            reply,
            outcome -> {
              if (holding.size() > 1) {
                finish(id, coordinator, holding.subList(1, holding.size()), isCommitted, reply);
              } else {
                answer(isCommitted, reply);
              }
            }));
  }

  private static void answer(boolean isCommitted, Rpc.Reply reply) {
    reply.complete(ResolveTransactionResponse.newBuilder().setCommitted(isCommitted));
  }
}
