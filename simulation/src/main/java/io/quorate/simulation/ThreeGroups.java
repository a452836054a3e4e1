package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.node.Node;
import io.quorate.node.Protocols;
import io.quorate.node.rpc.Rpc;
import io.quorate.node.rpc.RpcMethods;
import io.quorate.simulation.watch.ViolationException;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A cluster with fixed members and three groups, each with a protocol of its own.
final class ThreeGroups {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// Time before the first fault, for the groups to begin.
  static final long CALM = 5 * SECOND;

  static final List<String> NAMES = List.of("a", "b", GroupEntry.DEFAULT);

  private record Served(Node<Outcome> node, RpcMethods rpcs) {}

  final KvMachines machines = new KvMachines();
  final World<Outcome> world;
  final Caller caller = new Caller(this::services);

  /// That of `default` comes first.
  private final List<String> protocols = new ArrayList<>(Protocols.names());

  /// The services of the latest life of each node.
  private final Map<Long, Served> served = new TreeMap<>();

  private final int nodes;
  private List<Planned> planned = List.of();

  ThreeGroups(Draw draw, Trace trace) {
    nodes = draw.chance(0.8) ? 3 : 5;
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
  }

  /// Draws the distance between the nodes, and the faults.
  ///
  /// @param length of the fault phase in nanoseconds
  void drawFaults(Draw draw, Profile profile, long length) {
    world.network().apart(draw.chance(0.2) ? (long) (draw.magnitude(1, 30) * MILLISECOND) : 0);
    planned = profile.draw(draw.split(), nodes, 0, false, CALM, CALM + length);
  }

  /// Starts the nodes and creates the groups.
  void begin() {
    world.startAll();
    world.timeline().repeat(SECOND / 2, Long.MAX_VALUE, () -> SECOND / 20, this::serve);
    world.run(SECOND);
    for (int i = 1; i < protocols.size(); i++) {
      var request =
          CreateGroupRequest.newBuilder().setName(NAMES.get(i - 1)).setProtocol(protocols.get(i));
      await("quorate.v1.Groups/Create", Rpc.Metadata.NONE, request.build());
    }
  }

  /// Runs until the end of the calm, and schedules the faults.
  void beginFaults(long length) {
    world.run(Math.max(0, CALM - world.timeline().now()));
    var striking = new Faults<>(world);
    striking.plan(planned);
    striking.healAt(CALM + length);
  }

  /// Runs all phases of a simulation.
  ///
  /// @return null if no invariant was violated
  Simulation.@Nullable Violation violationOf(Runnable phases) {
    try {
      phases.run();
      return null;
    } catch (ViolationException e) {
      return violation(e.invariant(), e);
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      return violation("stop", e);
    }
  }

  private Simulation.Violation violation(String promise, Throwable e) {
    return new Simulation.Violation(
        promise, String.valueOf(e.getMessage()), world.timeline().now(), world.describe(), e);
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

  /// Makes a call that must succeed.
  Bytes await(String method, Rpc.Metadata metadata, MessageLite request) {
    var answer = new Answer();
    caller.call(world.host(0), method, metadata, request, answer);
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

  /// All keys, by the name of their group.
  Map<String, RangeResponse> content(Rpc.Metadata metadata) {
    var all = ByteString.copyFromUtf8("\0");
    var request = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build();
    var content = new TreeMap<String, RangeResponse>();
    for (var name : NAMES) {
      try {
        content.put(
            name,
            RangeResponse.parseFrom(
                await("etcdserverpb.KV/Range", metadata.in(name), request).asByteBuffer()));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }
    return content;
  }

  private boolean haveAppliedAlike() {
    return world.hosts().stream()
            .map(host ->
                Objects.requireNonNull(host.node()).groups().stream()
                    .map(group -> group.replica().applied())
                    .toList())
            .distinct()
            .count()
        == 1;
  }

  /// Waits first, because a lease may be expiring.
  void checkEqual() {
    check(
        world.runUntil(this::haveAppliedAlike, SECOND / 100, 10 * SECOND),
        "C16",
        "the nodes do not reach the same entries");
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
}
