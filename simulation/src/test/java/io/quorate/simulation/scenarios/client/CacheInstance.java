package io.quorate.simulation.scenarios.client;

import com.google.protobuf.ByteString;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.cache.CacheProtocol;
import io.quorate.client.core.cache.ChangeHold;
import io.quorate.client.core.cache.LocalCopies;
import io.quorate.client.core.cache.OpenChange;
import io.quorate.client.core.cache.Reading;
import io.quorate.client.core.recipes.Hold;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A simulated program with the real protocol of a shared cache. Its values are numbers.
final class CacheInstance {
  final SimulatedClient client;
  final LocalCopies<Long> copies;
  final CacheProtocol<Long> protocol;
  final List<CallError> watchFailures = new ArrayList<>();
  private final View view;

  CacheInstance(SimulatedClient client, View view, ReadLevel level, long life, long maxBytes) {
    this.client = client;
    this.view = view;
    this.copies = new LocalCopies<>(new LinkedHashMap<>(), maxBytes);
    this.protocol = new CacheProtocol<>("prices", level, life, life, copies);
    protocol.begin(client.core().begin(view), watchFailures::add);
  }

  static ReadLevel bounded(long nanos) {
    return new ReadLevel("bounded", 0, nanos / Scenario.MILLISECOND);
  }

  static @Nullable Long numberIn(@Nullable Reading<Long> reading) {
    return reading == null ? null : reading.value(bytes -> Long.valueOf(bytes.toStringUtf8()));
  }

  private static ByteString encode(long value) {
    return ByteString.copyFromUtf8(Long.toString(value));
  }

  /// The value of the local copy; null if the level allows none.
  @Nullable Long local(String key) {
    return numberIn(protocol.copy(key));
  }

  Promise<Reading<Long>> lookup(String key) {
    var copy = protocol.copy(key);
    return copy != null ? Promise.of(copy) : client.call(view, task -> protocol.read(task, key));
  }

  Promise<Boolean> store(Reading<Long> miss, long value) {
    return client.call(view, task -> protocol.store(task, miss, encode(value)));
  }

  Promise<Done> put(String key, long value) {
    return client.call(view, task -> protocol.put(task, key, encode(value)));
  }

  Promise<Done> evict(String key) {
    return client.call(view, task -> protocol.evict(task, key));
  }

  Promise<ChangeHold> beginChange(@Nullable String key) {
    return client.call(view, task -> protocol.beginChange(task, key, "a host", null));
  }

  Promise<Done> endAbandoned(OpenChange change) {
    return client.call(view, task -> protocol.endAbandoned(task, change));
  }

  Promise<Done> confirmChange(ChangeHold hold) {
    return client.call(view, task -> protocol.confirmChange(task, hold));
  }

  Promise<Reading<Long>> endChange(ChangeHold hold) {
    return client.call(view, task -> protocol.endChange(task, hold, true));
  }

  Promise<Optional<Hold>> awaitTurn(String key, long limit) {
    return protocol.awaitTurn(client.core().begin(view), key, limit);
  }

  Promise<Done> clear() {
    return client.call(view, protocol::clear);
  }
}
