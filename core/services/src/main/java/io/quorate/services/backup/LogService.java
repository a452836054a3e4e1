package io.quorate.services.backup;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.BackupsGrpc;
import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.ReadLogResponse;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.request.Outcome;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/// Lets a continuous backup read the logs of the groups. A call is a long poll. It wakes no
/// sleeping group, and keeps no part of the journal from being deleted.
public final class LogService {
  public static final MethodTable<LogService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  BackupsGrpc.getReadLogMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ROOT_READS)
              .needsReplica((request, _) -> OptionalInt.of(request.getGroup()))
              .unary((service, _, request, reply) -> service.read(request, reply)));

  private static final long MILLISECOND = 1_000_000;
  private static final long MAX_WAIT_MILLIS = 30_000;

  /// The long polls that wait for the next log entry of one replica.
  private record Waiting(Group<Outcome> group, Set<LogRead> calls) {}

  private final ServedGroup ofDefault;
  private final GroupRegistry groups;
  private final OlderEntries older;

  /// The long polls that wait for a log entry, by group number.
  private final Map<Integer, Waiting> waiting = new TreeMap<>();

  public LogService(ServedGroup ofDefault, GroupRegistry groups, OlderEntries older) {
    this.older = older;
    this.ofDefault = ofDefault;
    this.groups = groups;
  }

  private void read(ReadLogRequest request, Rpc.Reply reply) {
    if (request.getGroup() < Node.DEFAULT_GROUP || request.getAfter() < 0) {
      reply.fail(Failure.MALFORMED_REQUEST);
    } else if (groups.locate(request.getGroup()) instanceof GroupLocation.NotYetKnown) {
      ofDefault.afterBarrier(reply, () -> groups.whenCurrent(() -> locate(request, reply)));
    } else {
      locate(request, reply);
    }
  }

  private void locate(ReadLogRequest request, Rpc.Reply reply) {
    switch (groups.locate(request.getGroup())) {
      case GroupLocation.Here(var here) -> begin(here.group(), here.store(), request, reply);
      case GroupLocation.Loading(var loading) ->
          begin(loading.group(), loading.store(), request, reply);
      case GroupLocation.Elsewhere _ -> reply.fail(CallFailure.NO_REPLICA);
      case GroupLocation.Deleted _ -> answer(ReadLogResponse.Result.DELETED, reply);
      case GroupLocation.NotYetKnown _ -> answer(ReadLogResponse.Result.OTHER_LOG, reply);
    }
  }

  private void answer(ReadLogResponse.Result result, Rpc.Reply reply) {
    reply.complete(ReadLogResponse.newBuilder().setHeader(ofDefault.header(0)).setResult(result));
  }

  private void begin(Group<Outcome> group, KvStore store, ReadLogRequest request, Rpc.Reply reply) {
    ofDefault.node().eraser().onBackupRead();
    var call = new LogRead(ofDefault, group, store, older, request, reply);
    if (call.refuseIfUnfit()) {
      return;
    }
    long applied = group.replica().applied();
    // If this replica lacks the last entry that the caller has read, it either lags or has a
    // different log. So it catches up with a read barrier before it answers.
    if (request.getLinearizable() || applied < request.getAfter()) {
      group.barrier(Callback.of(_ -> ofDefault.node().after(0, call::answer), reply::fail));
    } else if (request.hasAfter() && applied == request.getAfter()) {
      var calls = waitingAt(group);
      calls.add(call);
      reply.whenCancelled(() -> endWait(call, calls));
      long millis = Math.min(Integer.toUnsignedLong(request.getWaitMillis()), MAX_WAIT_MILLIS);
      ofDefault.node().after(millis * MILLISECOND, () -> endWait(call, calls));
    } else {
      call.answer();
    }
  }

  private static void endWait(LogRead call, Set<LogRead> calls) {
    if (calls.remove(call)) {
      call.answer();
    }
  }

  private Set<LogRead> waitingAt(Group<Outcome> group) {
    var known = waiting.get(group.number());
    if (known == null || !known.group.equals(group)) {
      var made = new Waiting(group, new LinkedHashSet<>());
      waiting.put(group.number(), made);
      group.onProgress(() -> onChange(made));
      group.onFitness(() -> onChange(made));
      return made.calls;
    }
    return known.calls;
  }

  /// Answers the waiting calls in the next turn of the loop, because the replica may be applying an
  /// entry at this moment.
  private void onChange(Waiting at) {
    at.calls.forEach(call -> ofDefault.node().after(0, call::answer));
    at.calls.clear();
    if (at.group.isStopped()) {
      waiting.remove(at.group.number(), at);
    }
  }
}
