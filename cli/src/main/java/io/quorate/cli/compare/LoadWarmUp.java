package io.quorate.cli.compare;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.mvcc.KeyValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;

/// Warms up the JIT compiler for [RealLoad], because otherwise the protocol that is measured first
/// would seem slower than the others. The load goes to a stub server in this process that stores
/// nothing, because a cluster takes seconds to start.
final class LoadWarmUp extends KVGrpc.KVImplBase {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(1).build();

  private LoadWarmUp() {}

  /// Runs puts and then gets against the stub server.
  ///
  /// @param each the duration of the puts, and the duration of the gets
  static void run(int clients, Duration each) throws IOException, InterruptedException {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(HOST, 0))
            .directExecutor()
            .addService(new LoadWarmUp())
            .build()
            .start();
    var channel =
        ManagedChannelBuilder.forAddress(HOST.getHostAddress(), server.getPort())
            .usePlaintext()
            .build();
    try {
      RealLoad.puts(channel, clients).run(each);
      RealLoad.gets(channel, clients, true).run(each);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> answer) {
    answer.onNext(PutResponse.newBuilder().setHeader(HEADER).build());
    answer.onCompleted();
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
    var found = KeyValue.newBuilder().setKey(request.getKey());
    answer.onNext(RangeResponse.newBuilder().setHeader(HEADER).addKvs(found).build());
    answer.onCompleted();
  }
}
