package io.quorate.bench.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// A client with its own connection to each node. It sends each call to the next node, as etcd's Go
/// client does.
public final class RoundRobin extends Channel implements AutoCloseable {
  private static final int CONNECT_SECONDS = 30;

  private final List<ManagedChannel> channels;
  private final AtomicInteger calls = new AtomicInteger();

  /// Connects to all nodes, and returns once each has answered a linearizable get.
  public RoundRobin(List<String> addresses) {
    channels = addresses.stream().map(RoundRobin::connect).toList();
  }

  private static ManagedChannel connect(String address) {
    var channel =
        Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    KVGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .withDeadlineAfter(CONNECT_SECONDS, TimeUnit.SECONDS)
        .range(RangeRequest.newBuilder().setKey(Dataset.key(0)).build());
    return channel;
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    int next = Math.floorMod(calls.getAndIncrement(), channels.size());
    return channels.get(next).newCall(method, options);
  }

  @Override
  public String authority() {
    return channels.getFirst().authority();
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
