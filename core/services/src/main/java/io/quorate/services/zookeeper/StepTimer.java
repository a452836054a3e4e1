package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.services.rpc.CallSummary;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.traffic.Traffic;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Times and counts the reads and writes of a [Connection]. Requests that are processed together,
/// as one step, are timed as one call.
final class StepTimer {
  private final TreeService tree;
  private final Rpc.Metadata metadata;
  private final Identities identities;
  private final CallTimer timer;
  private final Traffic.Meter meter;
  private List<Packet> packets = List.of();
  private long beganAt;

  StepTimer(TreeService tree, Rpc.Metadata metadata, Identities identities) {
    this.tree = tree;
    this.metadata = metadata;
    this.identities = identities;
    this.timer = metadata.caller().timer();
    var user = metadata.caller().permit().user();
    this.meter =
        tree.traffic()
            .meter(
                tree.services().name(),
                user == null ? "" : user.name(),
                metadata.credentials().address());
  }

  void start(List<Packet> step, CallTimer.Phase first) {
    packets = step;
    beganAt = tree.services().node().now();
    timer.start();
    timer.enter(first);
  }

  /// Ends the timing of the current step. It has no effect between steps.
  void stop(int replyBytes, @Nullable RpcError error) {
    if (timer.stop() && timer.isSlowBeyond(tree.services().options().applyDelayNanos())) {
      tree.slowCalls().add(timer, () -> summary(replyBytes, error));
    }
    if (!packets.isEmpty()) {
      count(replyBytes / packets.size());
    }
    packets = List.of();
  }

  /// Adds the requests of the current step to the traffic counters, without their bytes. The
  /// authorizer counts the bytes of the connection.
  private void count(int bytesOfEachReply) {
    meter.count(packets.size(), 0, 0, false);
    meter.time(tree.services().node().now() - beganAt);

    if (tree.traffic().isSampling()) {
      for (var packet : packets) {
        pathsOf(packet.operation())
            .findFirst()
            .ifPresent(path ->
                tree.traffic()
                    .countKey(
                        tree.services().name(),
                        path,
                        packet.frame().length(),
                        bytesOfEachReply,
                        false));
      }
    }
  }

  private CallSummary summary(int replyBytes, @Nullable RpcError error) {

    var user = metadata.caller().permit().user();
    var ofPort = user == null ? Stream.<String>empty() : Stream.of(user.name());
    var name = "ZooKeeper/" + packets.getFirst().operation().getClass().getSimpleName();
    return new CallSummary(
        packets.size() == 1 ? name : "%s and %s more".formatted(name, packets.size() - 1),
        Stream.concat(identities.names().stream(), ofPort).toList(),
        metadata.credentials().address(),
        List.of(tree.services().name()),
        packets.stream()
            .flatMap(packet -> pathsOf(packet.operation()))
            .map(path -> KeyRange.of(path, Bytes.EMPTY))
            .toList(),
        packets.stream().mapToLong(packet -> packet.frame().length()).sum(),
        replyBytes,
        error);
  }

  private static Stream<Bytes> pathsOf(Operation operation) {
    return switch (operation) {
      case Operation.SingleWrite write -> Stream.of(write.path());
      case Operation.SingleRead read -> Stream.of(read.path());
      case Operation.Multi(var parts) -> parts.stream().map(Operation.SingleWrite::path);
      case Operation.MultiRead(var parts) -> parts.stream().map(Operation.SingleRead::path);
      default -> Stream.empty();
    };
  }
}
