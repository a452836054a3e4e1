package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.client.core.ClientCore;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import io.quorate.client.core.TrustedLease;
import org.jspecify.annotations.Nullable;

/// A lock, permit or leadership that the client holds.
public final class Hold {
  /// The delay before the client begins to watch the key of a held lock. Most locks are released
  /// sooner, and so need no watch.
  private static final long WATCH_AFTER = 100 * Loop.MILLISECOND;

  private final OwnedKey own;
  private final Promise<Done> holding = new Promise<>();
  private TrustedLease.User listener = () -> {};
  private volatile boolean isOver;
  private @Nullable Promise<Done> release;

  Hold(ClientCore core, OwnedKey own) {
    this.own = own;
    own.passTo(
        new TrustedLease.User() {
          @Override
          public void onDoubt() {
            if (!isOver) {
              listener.onDoubt();
            }
          }

          @Override
          public void onLost() {
            lose();
          }
        });
    var watching =
        own.follow(
            WATCH_AFTER,
            (task, found) -> {
              if (found.stream().noneMatch(each -> each.getCreateRevision() == token())) {
                onKeyMissing();
              }
              return Promise.done();
            });
    holding.whenEnded(watching::cancel);
    core.onDismissal(holding, why -> lose());
  }

  /// Sets the listener for doubt about the lock and for its loss. Must be called in the same turn
  /// of the event loop in which the lock was acquired.
  public void listen(TrustedLease.User holder) {
    listener = holder;
    if (isOver) {
      holder.onLost();
    } else if (own.lease().isInDoubt()) {
      holder.onDoubt();
    }
  }

  public ByteString key() {
    return own.key();
  }

  /// Returns the fencing token, which is the create revision of the holder's key.
  public long token() {
    return own.created();
  }

  public TrustedLease lease() {
    return own.lease();
  }

  /// Whether the lock is still held, on a lease that has certainly not expired. Any thread may call
  /// this method.
  public boolean isHeld() {
    return !isOver && own.lease().isTrusted();
  }

  private void lose() {
    if (!isOver) {
      end();
      listener.onLost();
    }
  }

  private void end() {
    isOver = true;
    holding.complete(Done.DONE);
  }

  void onKeyMissing() {
    lose();
    release();
  }

  TxnRequest fenced(RequestOp operation) {
    return TxnRequest.newBuilder()
        .addCompare(Keys.isCreatedAt(key(), token()))
        .addSuccess(operation)
        .build();
  }

  /// Runs an operation in a transaction that succeeds only while the lock is held.
  public Promise<TxnResponse> guard(Task task, RequestOp operation) {
    if (isOver) {
      return Promise.of(TxnResponse.getDefaultInstance());
    }
    // The transaction is made linearizable, because a stale read could show a lost lock as held.
    var linearizable = task.with(task.view().reading(ReadLevel.LINEARIZABLE));
    return KeyValueCalls.txn(linearizable, fenced(operation))
        .map(response -> {
          if (!response.getSucceeded()) {
            onKeyMissing();
          }
          return response;
        });
  }

  /// Releases the hold, and returns whether it was held until then. The answer to the release
  /// reveals a deletion of the key that the watch may not have reported yet.
  public Promise<Boolean> releaseChecking() {
    boolean wasHeld = isHeld();
    return release().map(done -> wasHeld && !own.wasMissing());
  }

  /// Releases the hold. The result never fails.
  public Promise<Done> release() {
    if (release == null) {
      end();
      release = own.release();
    }
    return release;
  }
}
