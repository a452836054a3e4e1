package io.quorate.bench.machines;

import io.quorate.client.Codec;
import io.quorate.client.Consistency;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.QuorateClient;
import io.quorate.client.Replicated;
import io.quorate.embedded.EmbeddedNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A counter on Quorate: a state machine on an embedded node, with the default settings.
final class QuorateCounter implements Counter {
  private static final String GROUP = "counter";

  private final QuorateClient quorate;
  private final Replicated<Sum, Long, Long> copy;
  private final String name;

  private static final class Sum implements Machine<Long, Long> {
    long value;

    @Override
    public Long apply(Long step, Context context) {
      return value += step;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(value);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      value = in.readLong();
    }
  }

  QuorateCounter(Place place, String protocol) {
    var peerUrl = "http://" + place.peerAddress();
    var clientUrl = "http://" + Place.HOST + ":" + (place.peerPort() + 1);
    var cluster = place.all().map(each -> each.name() + "=http://" + each.peerAddress()).toList();
    var node =
        EmbeddedNode.start(
            "--name=" + place.name(),
            "--data-dir=" + place.data(),
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=" + String.join(",", cluster));
    name = place.name();
    quorate = node.client().retryFor(Duration.ofMinutes(1)).build();
    copy = quorate.replicate(GROUP, protocol, MachineType.of("sum", Sum::new, Codec.LONG));
  }

  @Override
  public boolean leads() {
    long leader =
        quorate.groups().list().stream()
            .filter(each -> each.name().equals(GROUP))
            .findFirst()
            .orElseThrow()
            .leaderNodeId();
    return quorate.membership().list().stream()
        .anyMatch(each -> each.nodeId() == leader && each.name().equals(name));
  }

  @Override
  public CompletableFuture<?> increment() {
    return copy.submit(1L);
  }

  @Override
  public long value() {
    return copy.reading(Consistency.eventual()).read(sum -> sum.value);
  }
}
