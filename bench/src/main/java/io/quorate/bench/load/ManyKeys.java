package io.quorate.bench.load;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;

/// Puts and gets of a million small keys. They are sent by the [Generator], because h2load can only
/// repeat one request.
public final class ManyKeys {
  static final int KEYS = 1_000_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

  private ManyKeys() {}

  static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "key/%07d", number));
  }

  /// Puts random keys for some seconds.
  public static Result putRandom(Channel channel, int inFlight, int seconds)
      throws InterruptedException {
    var random = new Random(42);
    return new Generator(inFlight)
        .call(
            channel, Generator.during(Duration.ofSeconds(seconds)), _ -> put(random.nextInt(KEYS)));
  }

  /// Gets random keys for some seconds, linearizably.
  public static Result getRandom(Channel channel, int inFlight, int seconds)
      throws InterruptedException {
    var random = new Random(42);
    return new Generator(inFlight)
        .call(
            channel,
            Generator.during(Duration.ofSeconds(seconds)),
            _ ->
                new Call<>(
                    KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(key(random.nextInt(KEYS))).build()));
  }

  static Call<PutRequest, PutResponse> put(int number) {
    return new Call<>(
        KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key(number)).setValue(VALUE).build());
  }
}
