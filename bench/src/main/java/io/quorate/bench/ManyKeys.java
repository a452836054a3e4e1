package io.quorate.bench;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Puts and gets of a million keys. h2load cannot do that, so this is a generator based on
/// grpc-java, which all systems get. Its CPU time is not counted, but it shares the machine.
final class ManyKeys {
  static final int KEYS = 1_000_000;
  private static final int VALUE = 256;

  /// Has no common divisor with the number of keys, so [#putAll] puts each key once, in an order
  /// without locality.
  private static final int STRIDE = 618_033;

  private ManyKeys() {}

  static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "key/%07d", number));
  }

  /// Puts random keys for some seconds.
  static Load.Result putRandom(Channel channel, int inFlight, int seconds)
      throws InterruptedException {
    var random = new Random(42);
    long end = System.nanoTime() + (long) (seconds * 1e9);
    return put(channel, inFlight, () -> System.nanoTime() < end, () -> random.nextInt(KEYS));
  }

  /// Gets random keys for some seconds, linearizably.
  static Load.Result getRandom(Channel channel, int inFlight, int seconds)
      throws InterruptedException {
    var random = new Random(42);
    long end = System.nanoTime() + (long) (seconds * 1e9);
    return call(
        channel,
        inFlight,
        () -> System.nanoTime() < end,
        KVGrpc.getRangeMethod(),
        () -> RangeRequest.newBuilder().setKey(key(random.nextInt(KEYS))).build());
  }

  /// Puts each key once.
  static Load.Result putAll(Channel channel, int inFlight) throws InterruptedException {
    var next = new AtomicInteger();
    return put(
        channel,
        inFlight,
        () -> next.get() < KEYS,
        () -> (int) ((long) next.getAndIncrement() * STRIDE % KEYS));
  }

  private static Load.Result put(
      Channel channel, int inFlight, BooleanSupplier goesOn, IntSupplier keys)
      throws InterruptedException {
    var value = ByteString.copyFrom(new byte[VALUE]);
    return call(
        channel,
        inFlight,
        goesOn,
        KVGrpc.getPutMethod(),
        () -> PutRequest.newBuilder().setKey(key(keys.getAsInt())).setValue(value).build());
  }

  private static <Q, R> Load.Result call(
      Channel channel,
      int inFlight,
      BooleanSupplier goesOn,
      MethodDescriptor<Q, R> method,
      Supplier<Q> requests)
      throws InterruptedException {
    var permits = new Semaphore(inFlight);
    var micros = new long[4_000_000];
    var count = new AtomicInteger();
    var failure = new AtomicReference<Throwable>();
    long start = System.nanoTime();
    var options = CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());
    while (goesOn.getAsBoolean() && failure.get() == null) {
      permits.acquire();
      var request = requests.get();
      long asked = System.nanoTime();
      ClientCalls.asyncUnaryCall(
          channel.newCall(method, options),
          request,
          new StreamObserver<R>() {
            @Override
            public void onNext(R response) {
              micros[count.getAndIncrement()] = (System.nanoTime() - asked) / 1_000;
            }

            @Override
            public void onError(Throwable e) {
              failure.set(e);
              permits.release();
            }

            @Override
            public void onCompleted() {
              permits.release();
            }
          });
    }
    permits.acquire(inFlight);
    if (failure.get() != null) {
      throw new IllegalStateException("a call failed", failure.get());
    }
    double took = (System.nanoTime() - start) / 1e9;
    return Load.of(Arrays.copyOf(micros, count.get()), took);
  }
}
