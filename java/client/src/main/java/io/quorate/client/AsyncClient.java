package io.quorate.client;

import io.quorate.client.core.KeyValueCalls;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The calls of a [QuorateClient] in non-blocking form. This object shares the connections and
/// settings of that client.
///
/// A failed future holds the [QuorateException] that the blocking call would throw. Functions that
/// depend on a future run on threads of the client, and may block.
public final class AsyncClient {
  private final QuorateClient client;
  private final Calls calls;

  AsyncClient(QuorateClient client, Calls calls) {
    this.client = client;
    this.calls = calls;
  }

  /// Runs any blocking call, such as `leases().grant(30, 0)`, on a thread of its own.
  public <T> CompletableFuture<T> call(Function<QuorateClient, T> blocking) {
    return CompletableFuture.supplyAsync(() -> blocking.apply(client), calls.shell().threads());
  }

  /// Stores a text under a key.
  public CompletableFuture<PutResult> put(String key, String value) {
    return put(Put.of(ByteSequence.of(key), ByteSequence.of(value)));
  }

  public CompletableFuture<PutResult> put(Put put) {
    var request = Wire.request(put);
    return calls.start(task -> KeyValueCalls.put(task, request)).future(Wire::result);
  }

  /// Returns a key with its value and revisions; empty if it does not exist.
  public CompletableFuture<Optional<KeyValue>> get(String key) {
    return get(Query.of(KeyRange.single(ByteSequence.of(key))))
        .thenApply(found -> found.keyValues().stream().findFirst());
  }

  public CompletableFuture<Found> get(Query query) {
    var request = Wire.request(query);
    return calls.start(task -> KeyValueCalls.range(task, request)).future(Wire::result);
  }

  /// Deletes a key.
  ///
  /// @return whether it existed
  public CompletableFuture<Boolean> delete(String key) {
    return delete(Delete.of(KeyRange.single(ByteSequence.of(key))))
        .thenApply(result -> result.deleted() > 0);
  }

  public CompletableFuture<DeleteResult> delete(Delete delete) {
    var request = Wire.request(delete);
    return calls.start(task -> KeyValueCalls.delete(task, request)).future(Wire::result);
  }

  public CompletableFuture<TransactionResult> transact(Transaction transaction) {
    var request = Wire.request(transaction);
    return calls.start(task -> KeyValueCalls.txn(task, request)).future(Wire::result);
  }
}
