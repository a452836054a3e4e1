package io.quorate.bench;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Writers that put random keys until they are closed, each with one put in flight. Unlike
/// [ManyKeys], they continue after a failed put.
final class Writers implements AutoCloseable {
  static final int COUNT = 64;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

  /// What the writers have seen since the previous [#lap].
  ///
  /// @param pauseMillis the longest time in which no put succeeded
  /// @param slowestMillis the latency of the slowest put
  record Lap(
      double seconds, double perSecond, double pauseMillis, double slowestMillis, int failures) {}

  private final KVGrpc.KVStub stub;
  private final Semaphore idle;
  private final Duration rest;
  private final Thread sender;

  private long lapStart = System.nanoTime();
  private long lastAnswer = lapStart;
  private long answers;
  private long pause;
  private long slowest;
  private int failures;

  Writers(Channel channel) {
    this(channel, COUNT, Duration.ZERO);
  }

  /// @param rest the time before each put
  Writers(Channel channel, int count, Duration rest) {
    this.idle = new Semaphore(count);
    this.rest = rest;
    stub = KVGrpc.newStub(channel).withExecutor(MoreExecutors.directExecutor());
    sender = Thread.ofPlatform().daemon().name("writers").start(this::send);
  }

  private void send() {
    var random = new Random(42);
    try {
      while (true) {
        idle.acquire();
        if (rest.isPositive()) {
          Thread.sleep(rest);
        }
        var key = ManyKeys.key(random.nextInt(ManyKeys.KEYS));
        stub.withDeadlineAfter(30, TimeUnit.SECONDS)
            .put(PutRequest.newBuilder().setKey(key).setValue(VALUE).build(), new Put());
      }
    } catch (InterruptedException e) {
      // The writers are closed.
    }
  }

  private final class Put implements StreamObserver<PutResponse> {
    private final long sent = System.nanoTime();

    @Override
    public void onNext(PutResponse response) {
      onAnswer(sent);
    }

    @Override
    public void onError(Throwable e) {
      onFailure();
      idle.release();
    }

    @Override
    public void onCompleted() {
      idle.release();
    }
  }

  private synchronized void onAnswer(long sent) {
    long now = System.nanoTime();
    answers++;
    pause = Math.max(pause, now - lastAnswer);
    slowest = Math.max(slowest, now - sent);
    lastAnswer = now;
  }

  private synchronized void onFailure() {
    failures++;
  }

  /// Ends a measurement, and begins the next one.
  synchronized Lap lap() {
    long now = System.nanoTime();
    double seconds = (now - lapStart) / 1e9;
    double longest = Math.max(pause, now - lastAnswer) / 1e6;
    var lap = new Lap(seconds, answers / seconds, longest, slowest / 1e6, failures);
    lapStart = now;
    answers = 0;
    pause = 0;
    slowest = 0;
    failures = 0;
    return lap;
  }

  @Override
  public void close() {
    sender.interrupt();
  }
}
