package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.client.core.Call;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.core.View;
import org.jspecify.annotations.Nullable;

/// A key that exists while the program runs. The client stores it again after a deletion or the
/// loss of its lease.
public final class RegisteredKey implements TrustedLease.User {
  private static final long PAUSE = Loop.SECOND / 5;

  private final View view;
  private final ByteString key;
  private final long leaseSeconds;
  private final AtExit atExit;

  /// The task of the registration. It is cancelled when the registration ends.
  private final Task life;

  private ByteString value;
  private @Nullable Stored stored;

  /// The deletion that undoes the last put that failed or was cancelled. It is needed because such
  /// a put may still have been applied.
  private Promise<Done> undoing = Promise.done();

  /// What happens to the key when the JVM begins to shut down.
  public enum AtExit {
    /// The key is deleted, because a service that shuts down should get no new requests.
    DELETE,
    /// The key stays until it is closed, or the process has ended.
    KEEP
  }

  private record Stored(OwnedKey own, Task watching) {}

  private RegisteredKey(Task task, ByteString key, Acquirable.Claim claim, AtExit atExit) {
    this.atExit = atExit;
    this.view = task.view();
    this.key = key;
    this.leaseSeconds = claim.leaseSeconds();
    this.value = claim.value();
    this.life = task.core().begin(view.inBackground()).endless();
  }

  /// Stores the key and keeps it registered. If the put fails but has stored the key anyway, the
  /// key is deleted in the background.
  public static Promise<RegisteredKey> begin(
      Task task, ByteString key, Acquirable.Claim claim, AtExit atExit) {
    var registered = new RegisteredKey(task, key, claim, atExit);
    return registered
        .store(task)
        .map(done -> {
          task.core().onDismissal(registered.life.cancellation(), why -> registered.close());
          return registered;
        });
  }

  private Promise<Done> store(Task task) {
    return task.group()
        .lease(task, leaseSeconds)
        .then(lease -> {
          if (lease.keys().contains(key)) {
            // Another registration has stored this key on the same lease. A new lease is needed,
            // because only the lease shows which registration stored a key.
            lease.retire();
            return store(task);
          }
          var own = OwnedKey.named(view, lease, key);
          var storing = task.child();
          own.passTo(storing::cancel);
          var put = storing.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getPutMethod(), own.put(value));
          return own.create(put)
              .then(
                  response -> {
                    own.passTo(this);
                    stored =
                        new Stored(
                            own,
                            own.follow(
                                0,
                                (watching, found) ->
                                    found.isEmpty() ? restore(watching, own) : Promise.done()));
                    return Promise.done();
                  },
                  why -> {
                    boolean isLeaseLost = !lease.isTrusted();
                    undoing = own.release();
                    return isLeaseLost && !task.isCancelled() ? store(task) : Promise.failed(why);
                  });
        });
  }

  private Promise<Done> restore(Task task, OwnedKey own) {
    return own.create(task, own.putIfAbsent(value)).map(response -> Done.DONE);
  }

  /// Changes the value of the registered key.
  ///
  /// @return false if the key is missing at the moment
  public Promise<Boolean> update(Task task, ByteString next) {
    value = next;
    return stored == null ? Promise.of(false) : stored.own.update(task, next);
  }

  @Override
  public void onLost() {
    release();
    storeLater();
  }

  private void storeLater() {
    life.after(PAUSE, () -> store(life).handle(done -> {}, why -> storeLater()));
  }

  @Override
  public Promise<Done> onExit() {
    return atExit == AtExit.DELETE ? close() : Promise.done();
  }

  private Promise<Done> release() {
    var last = stored;
    stored = null;
    if (last == null) {
      return Promise.done();
    }
    last.watching.cancel();
    return last.own.release();
  }

  /// Deletes the key, unless another program has stored it since. The result never fails.
  public Promise<Done> close() {
    life.cancel();
    return stored == null ? undoing : release();
  }
}
