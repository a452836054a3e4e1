package io.quorate.bench.load;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/// The numbered objects of an application, and the requests for them. Each call checks its answer.
/// One thread at a time may make writes and gets.
public final class Dataset {
  private static final String PREFIX = "/registry/objects/";

  /// A prime that is larger than any number of keys. Its multiples modulo the number of keys reach
  /// each key once, without locality.
  private static final long STRIDE = 2_654_435_761L;

  /// A constant that pads all key numbers with zeros to the same width: it is added to the number,
  /// and the leading 1 is then cut off.
  private static final long PADDING = 10_000_000_000L;

  public final int keys;
  private final String prefix;
  private final int valueBytes;
  private final JsonText values;
  private final SplittableRandom random = new SplittableRandom(42);

  /// The revision of the last [#swap] or transaction of puts for each key, or 0.
  private final AtomicLongArray revisions;

  private long writes;
  private long lease;

  public Dataset(int keys, int valueBytes) {
    this(PREFIX, keys, valueBytes);
  }

  /// Creates objects under a prefix of their own, which no [#range] includes.
  public Dataset(String prefix, int keys, int valueBytes) {
    this.prefix = prefix;
    this.keys = keys;
    this.valueBytes = valueBytes;
    this.values = new JsonText(valueBytes);
    this.revisions = new AtomicLongArray(keys);
  }

  /// Makes later puts attach their keys to the given lease, and returns this dataset.
  public Dataset withLease(long id) {
    lease = id;
    return this;
  }

  public static ByteString key(int number) {
    return key(PREFIX, number);
  }

  /// Returns the key with the given prefix and number. Keys with the same prefix sort as their
  /// numbers do.
  public static ByteString key(String prefix, int number) {
    return ByteString.copyFromUtf8(prefix + Long.toString(PADDING + number).substring(1));
  }

  /// The keys with the numbers from `first` up to, but without, `end`.
  public static RangeRequest.Builder range(int first, int end) {
    return RangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(end));
  }

  /// Throws if an answer differs from the expected value, which ends the measurement.
  public static void expect(String what, long expected, long actual) {
    if (actual != expected) {
      throw new IllegalStateException("%s: expected %s, got %s".formatted(what, expected, actual));
    }
  }

  /// The number of the key to write next. Writes pass over all keys again and again.
  private int nextToWrite() {
    return (int) (writes++ % keys * STRIDE % keys);
  }

  /// A linearizable get of a random key.
  public Call<RangeRequest, RangeResponse> get() {
    return new Call<>(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setKey(key(prefix, random.nextInt(keys))).build(),
        response -> {
          expect("keys of a get", 1, response.getKvsCount());
          expect("bytes of a value", valueBytes, response.getKvs(0).getValue().size());
        });
  }

  /// Returns a transaction that creates or updates the next key, provided that no other client has
  /// changed it. If one has, the transaction reads the key instead, as the transactions of
  /// Kubernetes do.
  public Call<TxnRequest, TxnResponse> swap() {
    int number = nextToWrite();
    var key = key(prefix, number);
    var request =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(revisions.get(number)))
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key)))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
    return new Call<>(
        KVGrpc.getTxnMethod(),
        request.build(),
        response -> {
          if (!response.getSucceeded()) {
            throw new IllegalStateException("the comparison failed for " + key.toStringUtf8());
          }
          revisions.set(number, response.getHeader().getRevision());
        });
  }

  /// Returns a plain put of the next key. Its revision is not recorded, so a later [#swap] of that
  /// key fails.
  public Call<PutRequest, PutResponse> put() {
    return new Call<>(KVGrpc.getPutMethod(), putOf(key(prefix, nextToWrite())));
  }

  /// Returns a transaction that puts the next `count` keys of the current pass over all keys.
  public Call<TxnRequest, TxnResponse> putMany(int count) {
    return putAll(IntStream.range(0, count).map(_ -> nextToWrite()).toArray());
  }

  /// Puts random keys in one transaction.
  public Call<TxnRequest, TxnResponse> putRandom(int count) {
    return putAll(random.ints(0, keys).distinct().limit(count).toArray());
  }

  /// Puts neighbouring keys in one transaction, which is the fastest way to load a store.
  public Call<TxnRequest, TxnResponse> putInOrder(int first, int count) {
    return putAll(IntStream.range(first, first + count).toArray());
  }

  private Call<TxnRequest, TxnResponse> putAll(int[] numbers) {
    var request = TxnRequest.newBuilder();
    for (int number : numbers) {
      request.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key(prefix, number))));
    }
    return new Call<>(
        KVGrpc.getTxnMethod(),
        request.build(),
        response -> {
          for (int number : numbers) {
            revisions.set(number, response.getHeader().getRevision());
          }
        });
  }

  private PutRequest putOf(ByteString key) {
    return PutRequest.newBuilder().setKey(key).setValue(values.next()).setLease(lease).build();
  }
}
