package io.quorate.services.traffic;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.TopRequest;
import io.quorate.api.quorate.TopResponse;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.accounts.AccountTree;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.NodeMethod;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.User;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Shows who causes the load of all nodes. Each node samples its clients for a second.
public final class TopService {
  public static final MethodTable<TopService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getTopMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_DATA,
                  _ -> Demand.ofUser(User::isAdministrator).repeated())
              .underAnyLoad()
              .unary(TopService::top));

  /// Asks a node for a sample of its load. The request is the name of a group, or empty for all
  /// groups.
  private static final NodeMethod<String, TopResponse> SAMPLE =
      new NodeMethod<>(
          "node/Sample",
          Codec.of((group, out) -> out.string(group), WireReader::string),
          Codec.of((report, out) -> out.raw(Bytes.of(report.toByteArray())), TopService::read));

  private static final long SAMPLE_NANOS = 1_000_000_000;
  private static final long TIMEOUT_NANOS = 2_500_000_000L;

  private final ServedGroup served;
  private final Traffic traffic;
  private final AccountTree accounts;
  private final Forwarder forwarder;

  /// The callers that wait for the sample that is under way. They all share it.
  private final List<Consumer<Sample>> looking = new ArrayList<>();

  /// The calls that share one survey of all nodes, by the group that they ask about.
  private final Map<String, List<Rpc.Reply>> rounds = new LinkedHashMap<>();

  /// Creates the service that shows who causes the load.
  ///
  /// @param served the group `default`
  public TopService(
      ServedGroup served, Traffic traffic, AccountTree accounts, Forwarder forwarder) {
    this.served = served;
    this.traffic = traffic;
    this.accounts = accounts;
    this.forwarder = forwarder;
  }

  private static TopResponse read(WireReader in) throws MalformedException {
    try {
      return TopResponse.parseFrom(in.raw(in.remaining()).asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedException("the load of a node: " + e.getMessage());
    }
  }

  /// Registers the method with which other nodes ask this node for a sample of its load.
  public void addTo(RpcMethods forNodes) {
    SAMPLE.offer(forNodes, (group, _, then) -> sample(group, then));
  }

  private void sample(String group, Consumer<TopResponse> then) {
    looking.add(sample -> then.accept(sample.report(group).build()));

    if (looking.size() == 1) {
      var sample = new Sample();
      long began = served.node().now();
      traffic.sampleInto(sample);
      served
          .node()
          .after(
              SAMPLE_NANOS,
              () -> {
                traffic.sampleInto(null);
                sample.divideBy((double) (served.node().now() - began) / SAMPLE_NANOS);
                sample.addHeld(accounts);
                var all = List.copyOf(looking);
                looking.clear();
                all.forEach(each -> each.accept(sample));
              });
    }
  }

  private void top(Rpc.Metadata metadata, TopRequest request, Rpc.Reply reply) {
    var rights = metadata.caller().permit().rights();
    var directory = served.store().groups();
    var named =
        request.getGroup().isEmpty() && !rights.isRoot() ? GroupEntry.DEFAULT : request.getGroup();
    var group = directory.resolve(named, metadata.caller().home());
    var number = directory.numberOf(group);

    if (!rights.isRoot() && (number.isEmpty() || !rights.mayMaintain(number.getAsInt()))) {
      reply.fail(Failure.PERMISSION_DENIED);
    } else if (!named.isEmpty() && number.isEmpty()) {
      reply.fail(Failure.GROUP_NOT_FOUND);
    } else {
      var calls = rounds.computeIfAbsent(group, _ -> new ArrayList<>());
      calls.add(reply);
      if (calls.size() == 1) {
        new Round(group, calls).begin();
      }
    }
  }

  /// One survey that asks all nodes for a sample of their load, and answers the waiting calls with
  /// the sum.
  private final class Round {
    private final String group;
    private final List<Rpc.Reply> calls;
    private final Sample sum = new Sample();

    /// The names of the nodes that have not reported a sample of their load, by node id.
    private final Map<Long, String> missing = new TreeMap<>();

    private int awaited = 1;

    Round(String group, List<Rpc.Reply> calls) {
      this.group = group;
      this.calls = calls;
    }

    void begin() {
      var node = served.node();
      sample(group, report -> onReport(node.id(), report));

      for (var each : node.members().nodes().values()) {
        long id = each.id();
        missing.put(id, each.label());

        if (id != node.id() && node.isReachable(id)) {
          awaited++;
          SAMPLE.call(
              forwarder.only(id),
              Node.DEFAULT_GROUP,
              group,
              _ -> onAnswer(),
              report -> onReport(id, report));
        }
      }
      node.after(TIMEOUT_NANOS, this::finish);
    }

    private void onReport(long id, TopResponse report) {
      missing.remove(id);
      sum.add(report);
      onAnswer();
    }

    private void onAnswer() {
      if (--awaited == 0) {
        finish();
      }
    }

    private void finish() {
      if (!calls.isEmpty()) {
        rounds.remove(group);
        var response = sum.report(group).setHeader(served.header(served.store().revision()));
        response.addAllMissingNodes(missing.values());
        var all = List.copyOf(calls);
        calls.clear();
        all.forEach(reply -> reply.complete(response));
      }
    }
  }
}
