package io.quorate.simulation.workloads.transactions;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeResponse;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.client.core.recipes.Keys;
import io.quorate.simulation.history.TransactionHistory;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One attempt of a transaction on the real core of the client. It records its outcome in the
/// history.
final class TransactionAttempt {
  /// The reads and writes of a transaction.
  interface Body {
    Promise<?> run(TransactionAttempt attempt);
  }

  private final SimulatedClient client;
  private final View view;
  private final BufferedTransaction buffer;
  private final TransactionHistory.Entry entry;
  private Runnable whenCommitted = () -> {};

  TransactionAttempt(
      SimulatedClient client,
      View view,
      BufferedTransaction buffer,
      TransactionHistory.Entry entry) {
    this.client = client;
    this.view = view;
    this.buffer = buffer;
    this.entry = entry;
  }

  TransactionHistory.Entry entry() {
    return entry;
  }

  /// Reads the same keys in several groups, in this order.
  Promise<Map<String, RangeResponse>> read(List<String> groups, Keys keys) {
    Promise<Map<String, RangeResponse>> all = Promise.of(new TreeMap<>());
    for (var group : groups) {
      all =
          all.then(found ->
              read(group, keys)
                  .map(response -> {
                    found.put(group, response);
                    return found;
                  }));
    }
    return all;
  }

  Promise<RangeResponse> read(String group, Keys keys) {
    return read(group, keys, 0, false);
  }

  Promise<RangeResponse> read(String group, Keys keys, int limit, boolean isDescending) {
    return client
        .call(view.inGroup(group), task -> buffer.read(task, keys, limit, isDescending))
        .map(read -> {
          var found = read.keyValues();
          return RangeResponse.newBuilder().addAllKvs(found).setCount(found.size()).build();
        });
  }

  void put(String group, String key, String value) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value));
    buffer.put(group, put.build());
  }

  void add(String group, String key, long amount) {
    buffer.add(group, ByteString.copyFromUtf8(key), amount);
  }

  void delete(String group, Keys keys) {
    buffer.delete(group, keys);
  }

  /// Registers a check that runs only if this attempt commits.
  Done whenCommitted(Runnable check) {
    whenCommitted = check;
    return Done.DONE;
  }

  /// Commits the attempt. A refusal is treated like a conflict, so the history checks that it has
  /// no effect (K4).
  ///
  /// @return false after a conflict
  Promise<Boolean> commit(World world) {
    var result = client.call(view, buffer::commit);
    result.handle(
        isCommitted -> {
          world.coverage().record(isCommitted ? "transaction committed" : "transaction aborted");
          if (isCommitted) {
            entry.onCommitted(world.timeline().now());
            whenCommitted.run();
          } else {
            entry.onAborted();
          }
        },
        why -> {
          if (why.effect() == CallError.Effect.NONE) {
            world.coverage().record("transaction refused");
            entry.onAborted();
          } else {
            world.coverage().record("transaction with an unknown outcome");
          }
        });
    return result;
  }
}
