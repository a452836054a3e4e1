package io.quorate.bench;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.bench.Generator.Call;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;

/// Puts and gets of a million small keys. h2load cannot do that, so they use the [Generator].
final class ManyKeys {
  static final int KEYS = 1_000_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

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
    return new Generator(channel, inFlight)
        .run(Generator.during(Duration.ofSeconds(seconds)), _ -> put(random.nextInt(KEYS)));
  }

  /// Gets random keys for some seconds, linearizably.
  static Load.Result getRandom(Channel channel, int inFlight, int seconds)
      throws InterruptedException {
    var random = new Random(42);
    return new Generator(channel, inFlight)
        .run(
            Generator.during(Duration.ofSeconds(seconds)),
            _ ->
                new Call<>(
                    KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(key(random.nextInt(KEYS))).build()));
  }

  /// Puts each key once.
  static Load.Result putAll(Channel channel, int inFlight) throws InterruptedException {
    return new Generator(channel, inFlight)
        .run(sent -> sent < KEYS, number -> put((int) ((long) number * STRIDE % KEYS)));
  }

  private static Call<PutRequest, PutResponse> put(int number) {
    return new Call<>(
        KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key(number)).setValue(VALUE).build());
  }
}
