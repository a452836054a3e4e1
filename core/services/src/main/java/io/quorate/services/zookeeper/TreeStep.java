package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.services.rpc.StreamStep;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.List;
import java.util.stream.Stream;

/// The reads or writes that a [Connection] processes together.
///
/// @param repeated the number of packets at the front that an earlier step has put back

record TreeStep(List<Packet> packets, int repeated, Identities client) implements StreamStep {
  @Override
  public int size() {
    return packets.size();
  }

  @Override
  public int unratedSize() {
    return packets.size() - repeated;
  }

  @Override
  public long unratedBytes() {
    return packets.stream()
        .skip(repeated)
        .filter(packet -> packet.operation() instanceof Operation.Write)
        .mapToLong(packet -> packet.frame().length())
        .sum();
  }

  @Override
  public String name() {
    var name = "ZooKeeper/" + packets.getFirst().operation().getClass().getSimpleName();
    return packets.size() == 1 ? name : "%s and %s more".formatted(name, packets.size() - 1);
  }

  @Override
  public List<String> identities() {
    return client.names();
  }

  @Override
  public List<Part> parts() {
    return packets.stream()
        .map(packet ->
            new StreamStep.Part(pathsOf(packet.operation()).toList(), packet.frame().length()))
        .toList();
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
