package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.node.Node;
import io.quorate.node.Protocols;
import io.quorate.node.Rpc;
import io.quorate.node.RpcMethods;
import io.quorate.simulation.watch.ViolationException;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A run with transactions across three groups, each with a protocol of its own: first with the
/// faults of its seed, then healed. At the end, all transactions must be finished, and their
/// history must be strictly serializable.
public final class TransactionSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// Time before the first fault, for the groups to begin.
  private static final long CALM = 5 * SECOND;

  /// After this time without faults, no session and no lock may be left.
  private static final long REPAIR = 30 * SECOND;

  private static final int CLIENTS = 8;

  /// Some runs have this many clients, for heavy contention.
  private static final int MANY_CLIENTS = 24;

  /// The groups beside `default`.
  private static final List<String> NAMES = List.of("a", "b");

  /// @param violation null if no invariant was violated
  /// @param committed number of transactions that clients know to be committed
  public record Report(
      long seed,
      Simulation.@Nullable Violation violation,
      int committed,
      Map<String, Integer> coverage) {}

  private final long seed;
  private final long faults;
  private final KvMachines machines = new KvMachines();
  private final World<Outcome> world;
  private final List<String> protocols;
  private final TransactionClients clients;
  private final int clientCount;
  private final Caller caller;
  private final List<Planned> planned;

  /// The services of the latest life of each node.
  private final Map<Long, Served> served = new TreeMap<>();

  private record Served(Node<Outcome> node, RpcMethods rpcs) {}

  private TransactionSimulation(long seed, Profile profile, long faults, Trace trace) {
    this.seed = seed;
    this.faults = faults;
    var draw = new Draw(seed);
    int nodes = draw.chance(0.8) ? 3 : 5;
    protocols = new ArrayList<>(Protocols.names());
    for (int i = draw.below(protocols.size()); i > 0; i--) {
      protocols.add(protocols.removeFirst());
    }
    Protocol ofDefault = Protocols.named(protocols.getFirst());
    world =
        new World<>(
            draw.below(Long.MAX_VALUE),
            World.Settings.of(nodes, ofDefault)
                .keeping((long) draw.magnitude(1_000, 30_000), (long) draw.magnitude(500, 8_000)),
            machines,
            Watches.of(ofDefault),
            trace);
    caller = new Caller(this::services);
    var groups = new ArrayList<>(NAMES);
    groups.add(GroupEntry.DEFAULT);
    clients = new TransactionClients(world, caller, draw.split(), groups);
    world.network().apart(draw.chance(0.2) ? (long) (draw.magnitude(1, 30) * MILLISECOND) : 0);
    planned = profile.draw(draw.split(), nodes, 0, false, CALM, CALM + faults);
    clientCount = draw.chance(0.25) ? MANY_CLIENTS : CLIENTS;
  }

  /// @param faults duration of the fault phase in nanoseconds
  public static Report run(long seed, Profile profile, long faults, Trace trace) {
    return new TransactionSimulation(seed, profile, faults, trace).run();
  }

  private RpcMethods services(SimulatedHost<Outcome> host, Node<Outcome> node) {
    var known = served.get(host.id());
    if (known == null || known.node != node) {
      known = new Served(node, machines.services(host, node));
      served.put(host.id(), known);
    }
    return known.rpcs;
  }

  /// Starts the services of nodes that have restarted.
  private void serve() {
    for (var host : world.hosts()) {
      var node = host.node();
      if (node != null && node.hasStarted() && !node.isAwaitingAdmission()) {
        host.onLoop(() -> services(host, node));
      }
    }
  }

  private Report run() {
    try {
      runPhases();
      return report(null);
    } catch (ViolationException e) {
      return report(violation(e.invariant(), e));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      return report(violation("stop", e));
    }
  }

  private void runPhases() {
    world.startAll();
    world.timeline().repeat(SECOND / 2, Long.MAX_VALUE, () -> SECOND / 20, this::serve);
    world.run(SECOND);
    for (int i = 0; i < NAMES.size(); i++) {
      create(NAMES.get(i), protocols.get(i + 1));
    }
    putJob();
    world.run(Math.max(0, CALM - world.timeline().now()));
    var striking = new Faults<>(world);
    striking.plan(planned);
    striking.healAt(CALM + faults);
    clients.begin(clientCount, CALM + faults + SECOND);
    world.run(faults + SECOND);
    world.run(REPAIR);
    checkNothingLeft();
    clients.verify(content());
    checkEqual();
  }

  private void create(String name, String protocol) {
    var request = CreateGroupRequest.newBuilder().setName(name).setProtocol(protocol).build();
    var answer = new Answer();
    caller.call(world.host(0), "quorate.v1.Groups/Create", Rpc.Metadata.NONE, request, answer);
    await(answer);
  }

  private void putJob() {
    var request =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(TransactionWorkload.JOB)).build();
    var answer = new Answer();
    caller.call(world.host(0), "etcdserverpb.KV/Put", Rpc.Metadata.NONE, request, answer);
    await(answer);
  }

  private Bytes await(Answer answer) {
    long until = world.timeline().now() + 5 * SECOND;
    while (!answer.isOver && world.timeline().now() < until) {
      world.run(10 * MILLISECOND);
    }
    return answer.response();
  }

  private static final class Answer implements Rpc.Reply {
    private @Nullable Bytes response;
    private String error = "no answer";
    private boolean isOver;

    @Override
    public void complete(Bytes answer) {
      response = answer;
      isOver = true;
    }

    @Override
    public void fail(int code, String text) {
      error = text;
      isOver = true;
    }

    Bytes response() {
      if (response == null) {
        throw new ViolationException("C16", "a call on a healthy cluster failed: " + error);
      }
      return response;
    }
  }

  /// No locks, no prepared transactions and no decisions (T8, T9).
  private void checkNothingLeft() {
    for (var host : world.hosts()) {
      check(host.isUp(), "C16", "node %s is down at the end: %s", host, host.failure());
      machines
          .all(host)
          .forEach((group, store) -> {
            var left = store.transactions();
            check(
                left.isIdle(),
                "T9",
                "group %s of node %s still has %s and %s",
                group,
                host,
                left.holding(),
                left.decisions());
          });
    }
  }

  private Map<String, RangeResponse> content() {
    var content = new TreeMap<String, RangeResponse>();
    for (var name : List.of("a", "b", GroupEntry.DEFAULT)) {
      var all = Bytes.utf8("\0");
      var request =
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFrom(all.asByteBuffer()))
              .setRangeEnd(ByteString.copyFrom(all.asByteBuffer()))
              .build();
      var answer = new Answer();
      caller.call(
          world.host(0),
          "etcdserverpb.KV/Range",
          new Rpc.Metadata(false, null, null, name),
          request,
          answer);
      try {
        content.put(name, RangeResponse.parseFrom(await(answer).asByteBuffer()));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }
    return content;
  }

  private void checkEqual() {
    var digests = new TreeMap<Integer, Long>();
    for (var host : world.hosts()) {
      machines
          .all(host)
          .forEach((group, store) -> {
            long its = store.digest();
            var other = digests.putIfAbsent(group, its);
            check(
                other == null || other == its,
                "C16",
                "the final state of group %s on node %s differs from that on others",
                group,
                host);
          });
    }
  }

  private Simulation.Violation violation(String promise, Throwable e) {
    return new Simulation.Violation(
        promise, String.valueOf(e.getMessage()), world.timeline().now(), world.describe(), e);
  }

  private Report report(Simulation.@Nullable Violation violation) {
    return new Report(
        seed, violation, clients.committed(), new TreeMap<>(world.coverage().counts()));
  }
}
