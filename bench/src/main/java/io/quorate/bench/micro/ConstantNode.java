package io.quorate.bench.micro;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// A fake node on which the value of each key is always the key itself. It serves gets and watches.
final class ConstantNode implements AutoCloseable {
  private static final ResponseHeader HEADER =
      ResponseHeader.newBuilder().setClusterId(1).setRevision(1).build();

  private final Server server;

  ConstantNode() {
    try {
      server =
          NettyServerBuilder.forAddress(
                  new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
              .addService(new Gets())
              .addService(new Watches())
              .build()
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private static final class Gets extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answers) {
      var found = KeyValue.newBuilder().setKey(request.getKey()).setValue(request.getKey());
      answers.onNext(RangeResponse.newBuilder().setHeader(HEADER).addKvs(found).build());
      answers.onCompleted();
    }
  }

  private static final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          answers.onNext(
              WatchResponse.newBuilder()
                  .setHeader(HEADER)
                  .setCreated(request.hasCreateRequest())
                  .build());
        }

        @Override
        public void onError(Throwable cancelled) {}

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }
  }
}
