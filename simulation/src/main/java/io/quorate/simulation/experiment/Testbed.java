package io.quorate.simulation.experiment;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.MoveGroupLeaderRequest;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.NumberedCluster;
import io.quorate.simulation.world.Regions;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.Trace;
import java.util.ArrayList;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A key-value cluster in virtual time for experiments. It runs the real code of nodes with
/// production limits and has no faults except the faults of the experiment. The same seed and
/// experiment always give the same result.
public final class Testbed extends NumberedCluster {
  /// The election timeout of all testbeds.
  public static final long ELECTION_TIMEOUT = Self.Timing.DEFAULT.electionNanos();

  private static final long MILLISECOND = 1_000_000;
  private static final long STEP = MILLISECOND / 10;

  /// The total messages, bytes and forced writes of all nodes, or of one node.
  ///
  /// @param messages number of messages to other nodes
  /// @param bytes size of their frames
  /// @param flushes number of forced writes
  public record Traffic(long messages, long bytes, long flushes) {
    static final Traffic NONE = new Traffic(0, 0, 0);

    Traffic plus(Traffic more) {
      return new Traffic(messages + more.messages, bytes + more.bytes, flushes + more.flushes);
    }

    public Traffic since(Traffic earlier) {
      return new Traffic(
          messages - earlier.messages, bytes - earlier.bytes, flushes - earlier.flushes);
    }
  }

  /// Receives the result of a put.
  public interface Answer {
    /// Called with the outcome of a put.
    ///
    /// @param done whether the put succeeded; otherwise its outcome is unknown
    /// @param at time of the response
    void onAnswer(boolean done, long at);
  }

  /// Receives the result of a successful read.
  public interface Found {
    /// Called when a read has succeeded.
    ///
    /// @param revision the revision of the state that the read saw
    /// @param at time of the response
    void onFound(long revision, long at);
  }

  private final Tally tally;

  /// The client that sends the puts and gets.
  private Caller client = caller;

  /// Creates a cluster without starting its nodes.
  public Testbed(long seed, int nodes, Protocol protocol) {
    super(seed, nodes, protocol, Trace.NONE);
    tally = new Tally(protocol, this::now);
    world.replaceChecker(tally);
  }

  /// Sets the exact one-way delay between nodes and the typical duration of forced writes. Storage
  /// takes no time.
  public void steady(long oneWay, long flush) {
    world.network().begin(SimulatedNetwork.Conditions.IDEAL);
    for (var from : world.hosts()) {
      for (var to : world.hosts()) {
        world.network().slow(from.id(), to.id(), oneWay);
      }
      // Only a fast disk is flushed directly on the node loop. A slower one is flushed in the
      // background.
      from.begin(new SimulatedHost.Speed(flush, 0, flush > MILLISECOND ? 0 : 1));
    }
  }

  /// Puts the nodes into regions, and moves the leader to node 0 for good. Messages keep their
  /// order, and disks take no time.
  public void spread(Regions regions) {
    steady(0, 0);
    world.keepLeaders();
    var first = world.host(0);
    var group = requireNonNull(first.node()).group();
    first.onLoop(() -> group.askForTransfer(first.nodeId()));
    if (!runUntil(() -> leader() == 0, 10 * ELECTION_TIMEOUT)) {
      throw new IllegalStateException("a healthy cluster did not move its leader");
    }
    run(ELECTION_TIMEOUT / 2);
    regions.spread(world);
    run(ELECTION_TIMEOUT); // wait until the nodes know their distances
  }

  /// Creates a group that has the given read option and is led by node 0. Later puts and gets go to
  /// that group.
  ///
  /// @param delayMillis the delay of local reads, or 0
  public void useGroup(ReadOption reads, int delayMillis) {
    createGroup("app", reads, delayMillis);
    client = caller.in("app");
  }

  /// Creates a group that has the given read option and is led by node 0.
  void createGroup(String name, ReadOption reads, int delayMillis) {
    await(
        "Create",
        CreateGroupRequest.newBuilder().setName(name).setLocalReadsMillis(delayMillis).build());
    run(2 * ELECTION_TIMEOUT);
    if (reads == ReadOption.LEASE || reads == ReadOption.LEADERLESS) {
      await(
          "Switch",
          SwitchGroupRequest.newBuilder()
              .setName(name)
              .setLeaderLeaseMillis(reads == ReadOption.LEASE ? ReadOption.LEASE_MILLIS : 0)
              .setLeaderlessReads(reads == ReadOption.LEADERLESS)
              .build());
      run(2 * ELECTION_TIMEOUT);
    }
    await(
        "MoveLeader",
        MoveGroupLeaderRequest.newBuilder()
            .setName(name)
            .setNodeId(world.host(0).nodeId())
            .build());
    run(2 * ELECTION_TIMEOUT);
  }

  private void await(String method, MessageLite request) {
    var successes = new ArrayList<Boolean>();
    call(
        0,
        "quorate.v1.Groups/" + method,
        Rpc.Metadata.NONE,
        request,
        response -> successes.add(response != null));
    if (!runUntil(() -> successes.contains(true), 10 * ELECTION_TIMEOUT)) {
      throw new IllegalStateException("the call %s failed in a healthy cluster".formatted(method));
    }
  }

  /// Limits the bandwidth of each link.
  public void narrow(long bytesPerSecond) {
    for (var from : world.hosts()) {
      world.hosts().forEach(to -> world.network().narrow(from.id(), to.id(), bytesPerSecond));
    }
  }

  /// Calls a listener with each frame between nodes, and a name of its link.
  public void onFrame(BiConsumer<String, Bytes> listener) {
    tally.onFrame(listener);
  }

  /// Starts all nodes.
  public void start() {
    world.startAll();
  }

  public void run(long nanos) {
    world.run(nanos);
  }

  /// Runs the cluster until a condition holds.
  ///
  /// @return whether the condition held in time
  public boolean runUntil(BooleanSupplier condition, long atMost) {
    return world.runUntil(condition, STEP, atMost);
  }

  /// Kills a node: its forced data remain, and its links break.
  public void kill(int node) {
    world.host(node).crash(SimulatedDisk.Loss.NOTHING);
  }

  /// Puts a value through a client on the node's host, without network delay. A stopped node never
  /// answers.
  ///
  /// @param bytes size of the value
  public void put(int node, String key, int bytes, Answer answer) {
    var host = world.host(node);
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[bytes]))
            .build();
    client.call(
        host,
        "etcdserverpb.KV/Put",
        Rpc.Metadata.NONE,
        request,
        Rpc.Reply.of(
            _ -> answer.onAnswer(true, host.trueTime()),
            _ -> answer.onAnswer(false, host.trueTime())));
  }

  /// Reads a key through a client on the node's host, without network delay, like [#put]. If the
  /// read fails, `found` is not called.
  public void get(int node, String key, Consistency consistency, Found found) {
    var host = world.host(node);
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    var metadata = new Rpc.Metadata(false, consistency);
    client.call(
        host,
        "etcdserverpb.KV/Range",
        metadata,
        request,
        Rpc.Reply.of(
            response -> {
              try {
                var read = RangeResponse.parseFrom(response.asByteBuffer());
                found.onFound(read.getHeader().getRevision(), host.trueTime());
              } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("the response to a read is malformed", e);
              }
            },
            _ -> {
              // A failed read is not reported to the caller.
            }));
  }

  /// Calls any method through a client on the node's host, without network delay.
  ///
  /// @param then takes the response; null if the call fails
  public void call(
      int node,
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Consumer<@Nullable Bytes> then) {
    var host = world.host(node);
    caller.call(
        host,
        method,
        metadata,
        request,
        Rpc.Reply.of(
            response -> at(host.trueTime(), () -> then.accept(response)),
            _ -> at(host.trueTime(), () -> then.accept(null))));
  }

  // The methods below return the measurements.

  public Traffic traffic() {
    return tally.traffic();
  }

  /// Returns how often a node has become the leader so far.
  public int leaderships() {
    return tally.leaderships();
  }

  /// The number of terms that any node has entered so far.
  public int terms() {
    return tally.terms();
  }

  /// Records the kinds of messages that are sent under a stable leader, until [#expectElection()]
  /// is called.
  public void learnUsualMessages() {
    tally.learnUsualKinds();
  }

  /// Starts to measure the duration of the next election.
  public void expectElection() {
    tally.expectNewKinds();
  }

  /// The time in nanoseconds from the first message of the election to the new leader's first
  /// decision, or -1.
  public long electionTook() {
    return tally.ledDecisionAt() == Tally.NEVER ? -1 : tally.ledDecisionAt() - tally.newKindAt();
  }
}
