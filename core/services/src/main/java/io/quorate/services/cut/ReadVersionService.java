package io.quorate.services.cut;

import static java.util.Objects.requireNonNull;

import io.quorate.api.connection.ReadVersionText;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.GroupRevision;
import io.quorate.api.quorate.ReadVersionRequest;
import io.quorate.api.quorate.ReadVersionResponse;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.base.FeatureLevel;
import io.quorate.node.Node;
import io.quorate.services.commit.Participants;
import io.quorate.services.commit.TransactionAccess;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.users.Rights;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Serves read versions. The requests for the same groups share one [RevisionCut]. It serves the
/// whole cluster.
public final class ReadVersionService {
  public static final MethodTable<ReadVersionService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  TransactionsGrpc.getReadVersionMethod(),
                  Scope.CLUSTER,
                  Effect.READS_DATA,
                  call -> demandOf(call.request()))
              .auditGroups(
                  (request, groups) -> TransactionAccess.existing(request.getGroupsList(), groups))
              .unary(ReadVersionService::begin));

  private static final long TIMEOUT_NANOS = 10 * ConsistentCut.SECOND;

  /// The interval at which requests that were cancelled or have timed out are dropped.
  private static final long SWEEP_NANOS = ConsistentCut.SECOND / 4;

  /// The maximum number of different sets of groups for which requests wait.
  private static final int MAX_CUTS = 2 * WriteLimits.MAX_GROUPS;

  /// A waiting request.
  ///
  /// @param numbers the number of each group, by the name that the caller has for it
  private record Request(Map<String, Integer> numbers, long deadline, Rpc.Reply reply) {}

  private final ServedGroup served;
  private final GroupRegistry groups;
  private final Forwarder forwarder;
  private final PauseTurns turns;
  private final Map<Set<Integer>, Queue> queues = new LinkedHashMap<>();

  /// Creates the service.
  ///
  /// @param served the group `default`
  public ReadVersionService(
      ServedGroup served, GroupRegistry groups, Forwarder forwarder, Participants participants) {
    this.served = served;
    this.groups = groups;
    this.forwarder = forwarder;
    this.turns = new PauseTurns(served.node(), participants);
  }

  private static Demand demandOf(ReadVersionRequest request) {
    return Demand.of(
            request.getGroupsList().stream()
                .distinct()
                .map(
                    name -> new Demand.Use(name, List.of(), List.of(), ReadVersionService::mayRead))
                .toList())
        .checked();
  }

  private static boolean mayRead(Rights rights, int group) {
    return rights.readable(group).overlaps(KeyRange.ALL);
  }

  private void begin(Rpc.Metadata metadata, ReadVersionRequest request, Rpc.Reply reply) {
    if (request.getGroupsCount() == 0) {
      reply.fail(Failure.INVALID_REQUEST, "quorate: a read version needs at least one group");
    } else if (FeatureLevel.READ_VERSIONS.isReachedAt(served.store().featureLevel())) {
      resolve(metadata, request, reply);
    } else {
      served.afterBarrier(
          reply,
          () -> {
            if (FeatureLevel.READ_VERSIONS.isReachedAt(served.store().featureLevel())) {
              resolve(metadata, request, reply);
            } else {
              reply.fail(
                  Failure.NOT_SUPPORTED, "quorate: read versions need version 0.10.0 on all nodes");
            }
          });
    }
  }

  private void resolve(Rpc.Metadata metadata, ReadVersionRequest request, Rpc.Reply reply) {
    var numbers = new TreeMap<String, Integer>();
    for (var name : request.getGroupsList()) {
      var number = groups.numberOf(name, metadata.caller());
      if (number.isEmpty()) {
        // This node may not have heard of a new group yet.
        served.afterBarrier(
            reply,
            () ->
                groups.whenCurrent(() -> {
                  if (groups.numberOf(name, metadata.caller()).isPresent()) {
                    resolve(metadata, request, reply);
                  } else {
                    reply.fail(Failure.PARTICIPANT_NOT_FOUND, RpcError.unknownGroup(name).text());
                  }
                }));
        return;
      }
      numbers.put(name, number.getAsInt());
    }
    var wanted = new TreeSet<>(numbers.values());
    if (queues.size() >= MAX_CUTS && !queues.containsKey(wanted)) {
      reply.fail(Failure.TOO_MANY_REQUESTS);
    } else {
      queues
          .computeIfAbsent(wanted, Queue::new)
          .add(new Request(numbers, served.node().now() + TIMEOUT_NANOS, reply));
    }
  }

  private ReadVersionResponse.Builder response(Request request, Map<Integer, Long> revisions) {
    var response = ReadVersionResponse.newBuilder().setHeader(served.header(0));
    request.numbers.forEach((name, number) ->
        response.addGroups(
            GroupRevision.newBuilder()
                .setGroup(name)
                .setNumber(number == Node.DEFAULT_GROUP ? 0 : number)
                .setRevision(requireNonNull(revisions.get(number)))));
    return response.setText(
        ReadVersionText.of(response.getHeader().getClusterId(), response.getGroupsList()));
  }

  /// The requests for one set of groups, and the cut that runs for them.
  private final class Queue implements RevisionCut.Requests {
    private final Set<Integer> wanted;
    private final Set<Request> waiting = new LinkedHashSet<>();
    private @Nullable RevisionCut cut;

    Queue(Set<Integer> wanted) {
      this.wanted = wanted;
      served.node().after(SWEEP_NANOS, this::sweep);
    }

    void add(Request request) {
      waiting.add(request);
      cutIfNeeded();
    }

    private void cutIfNeeded() {
      if (cut == null && !waiting.isEmpty()) {
        cut = new RevisionCut(served, groups, forwarder, turns, wanted, this);
        cut.take();
      }
    }

    @Override
    public Consumer<Map<Integer, Long>> beforeBarriers() {
      var covered = List.copyOf(waiting);
      return revisions -> {
        cut = null;
        for (var request : covered) {
          if (waiting.remove(request)) {
            request.reply.complete(response(request, revisions));
          }
        }
        cutIfNeeded();
      };
    }

    @Override
    public void onFailure(String why) {
      cut = null;
      fail(_ -> true, why);
    }

    private void fail(Predicate<Request> isEnded, String why) {
      var ended = waiting.stream().filter(isEnded).toList();
      ended.forEach(waiting::remove);
      ended.forEach(each -> each.reply.fail(Failure.UNFINISHED, "quorate: " + why));
    }

    private void sweep() {
      fail(
          each -> each.reply.isCancelled() || served.node().now() >= each.deadline,
          "the writes or transactions of these groups did not pause in time: see quorate txn list");
      if (!waiting.isEmpty()) {
        served.node().after(SWEEP_NANOS, this::sweep);
        return;
      }
      queues.remove(wanted);
      if (cut != null) {
        cut.close();
      }
    }
  }
}
