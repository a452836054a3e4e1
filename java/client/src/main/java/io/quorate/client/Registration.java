package io.quorate.client;

import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.RegisteredKey;

/// A key that exists while this program runs, such as the address of a service. The client stores
/// it again if it is deleted. If the program is cut off for longer than the key's lease, the key is
/// stored again as soon as a node answers.
///
/// Closing the registration deletes the key. The key is also deleted when the JVM begins to shut
/// down.
public final class Registration implements AutoCloseable {
  private final Calls calls;
  private final RegisteredKey key;

  Registration(Calls calls, Put put, long leaseSeconds) {
    var claim = new Acquirable.Claim(Wire.bytes(put.value()), leaseSeconds);
    var name = Wire.bytes(put.key());
    this.calls = calls;
    this.key =
        calls.run(task -> RegisteredKey.begin(task, name, claim, RegisteredKey.AtExit.DELETE));
  }

  /// Deletes the key, unless another program has stored it since. If no node answers, the delete is
  /// repeated in the background until the lease ends.
  @Override
  public void close() {
    calls.start(task -> key.close()).awaitEnd();
  }
}
