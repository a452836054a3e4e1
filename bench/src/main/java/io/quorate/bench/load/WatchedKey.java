package io.quorate.bench.load;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One key with many watchers.
public final class WatchedKey implements AutoCloseable {
  public static final int WATCHERS = 1_000;
  private static final int STREAMS = 30;
  private static final int WAIT_SECONDS = 30;
  private static final ByteString KEY = ByteString.copyFromUtf8("/watched");

  private final Channel channel;
  private final JsonText values;
  private final List<ClientCallStreamObserver<WatchRequest>> streams = new ArrayList<>();

  /// A semaphore that gets a permit for each watcher that is created and for each event that
  /// arrives.
  private final Semaphore received = new Semaphore(0);

  private volatile @Nullable Throwable failure;

  /// Opens the watch streams, and returns once all watchers exist.
  public WatchedKey(Channel channel, int valueBytes) throws InterruptedException {
    this.channel = channel;
    this.values = new JsonText(valueBytes);
    var stub = WatchGrpc.newStub(channel).withExecutor(MoreExecutors.directExecutor());
    for (int i = 0; i < STREAMS; i++) {
      streams.add((ClientCallStreamObserver<WatchRequest>) stub.watch(new Answers()));
    }
    var create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();
    for (int i = 0; i < WATCHERS; i++) {
      streams.get(i % STREAMS).onNext(create);
    }
    awaitAll();
  }

  /// Puts the key, and waits until all watchers have the event.
  public void put() throws InterruptedException {
    KVGrpc.newBlockingStub(channel)
        .put(PutRequest.newBuilder().setKey(KEY).setValue(values.next()).build());
    awaitAll();
  }

  private void awaitAll() throws InterruptedException {
    if (!received.tryAcquire(WATCHERS, WAIT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "only %s of %s watchers got an answer within %s s"
              .formatted(received.availablePermits(), WATCHERS, WAIT_SECONDS),
          failure);
    }
  }

  @Override
  public void close() {
    streams.forEach(stream -> stream.cancel("the measurement ends", null));
  }

  private final class Answers implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      received.release(response.getCreated() ? 1 : response.getEventsCount());
    }

    @Override
    public void onError(Throwable e) {
      failure = e;
    }

    @Override
    public void onCompleted() {
      failure = new IllegalStateException("the server ended a stream");
    }
  }
}
