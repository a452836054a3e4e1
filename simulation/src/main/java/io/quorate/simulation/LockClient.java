package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseRevokeResponse;
import io.quorate.api.TxnResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.PlaceResponse;
import io.quorate.node.Consistency;
import io.quorate.node.Rpc;
import io.quorate.node.StreamRpc;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.LockHistory;
import io.quorate.store.request.Failure;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A client that takes locks like the Java client.
///
/// The keys of its locks share a lease, and each is used once. If the outcome of a put is unknown,
/// later attempts use a new lease, because the put may still take effect while the old one lives.
final class LockClient {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// The usual interval between two steps, also of repeated calls.
  private static final long STEP = SECOND / 10;

  /// The share of a lease's TTL for which the client trusts the lease.
  private static final double TRUSTED = 0.9;

  /// A client may hold an earlier one while it waits for a later one.
  private static final List<String> LOCKS = List.of("a", "b");

  private final World<Outcome> world;
  private final ClientProcess process;
  private final Draw draw;
  private final KvHistory others;
  private final LockHistory history;
  private final LongSupplier leaseIds;
  private final List<Attempt> attempts = new ArrayList<>();

  /// Whether it waits for locks by the service for queues, as with Quorate, or watches the key
  /// before its own, as with etcd.
  private final boolean waitsAtNode;

  private @Nullable Lease lease;
  private boolean isClosing;

  /// @param others records that this client writes, too
  /// @param leaseIds gives ids of leases that no other client uses
  LockClient(
      World<Outcome> world,
      Caller caller,
      Draw draw,
      KvHistory others,
      LockHistory history,
      LongSupplier leaseIds) {
    this.world = world;
    this.process = new ClientProcess(world, caller, draw);
    this.draw = draw;
    this.others = others;
    this.history = history;
    this.leaseIds = leaseIds;
    this.waitsAtNode = draw.chance(0.5);
  }

  /// Requests a lock, or leaves the queue of one.
  void act() {
    var waiting = attempts.stream().filter(each -> each.state == State.WAITING).toList();
    if (process.isPaused()) {
      return;
    } else if (!waiting.isEmpty() && draw.chance(0.1)) {
      draw.pick(waiting).leave();
    } else if (lease == null) {
      grant();
    } else if (attempts.stream().noneMatch(each -> each.state == State.DONE)) {
      var lock = draw.pick(LOCKS);
      if (attempts.stream().noneMatch(each -> each.lock.equals(lock))) {
        var attempt = new Attempt(lock, lease);
        attempts.add(attempt);
        attempt.join();
      }
    }
  }

  /// Ends the lease as soon as the client has no lock and waits for none. No other call may follow.
  void close() {
    isClosing = true;
    endLease();
  }

  boolean hasLateRequest() {
    return process.hasLateRequest();
  }

  private void endLease() {
    if (isClosing && lease != null && attempts.isEmpty()) {
      retire(lease);
    }
  }

  private long now() {
    return world.timeline().now();
  }

  // Leases

  private static final class Lease {
    final long id;
    final long ttlNanos;

    /// By the client's clock.
    long trustedUntil;

    /// Number of attempts so far.
    int keys;

    /// Whether later attempts use another lease.
    boolean isRetired;

    boolean isOver;

    Lease(long id, long ttlNanos) {
      this.id = id;
      this.ttlNanos = ttlNanos;
    }

    void onRenewal(long sent) {
      trustedUntil = Math.max(trustedUntil, sent + (long) (ttlNanos * TRUSTED));
    }
  }

  private void grant() {
    long ttlSeconds = draw.between(2, 4);
    var granted = new Lease(leaseIds.getAsLong(), ttlSeconds * SECOND);
    granted.onRenewal(process.clock().getAsLong());
    process.call(
        "Lease/LeaseGrant",
        LeaseGrantRequest.newBuilder().setID(granted.id).setTTL(ttlSeconds).build(),
        LeaseGrantResponse.parser(),
        answer -> {
          if (lease == null) {
            lease = granted;
            renewLater(granted);
            endLease();
          }
        },
        why -> {});
  }

  private void renewLater(Lease which) {
    process.later(
        which.ttlNanos / 3,
        () -> {
          if (!which.isOver) {
            renew(which);
            renewLater(which);
          }
        });
  }

  private void renew(Lease which) {
    long sent = process.clock().getAsLong();
    process.stream(
        "Lease/LeaseKeepAlive",
        LeaseKeepAliveRequest.newBuilder().setID(which.id).build(),
        LeaseKeepAliveResponse.parser(),
        answer -> {
          if (answer.getTTL() > 0) {
            which.onRenewal(sent);
            on(which).forEach(Attempt::trust);
          } else if (!which.isOver) {
            which.isOver = true;
            retire(which);
            on(which).forEach(Attempt::onLeaseEnd);
          }
        });
  }

  /// The attempts with a key on a lease.
  private List<Attempt> on(Lease which) {
    return attempts.stream().filter(each -> each.lease == which).toList();
  }

  /// Uses another lease for later attempts, and revokes this one when no key needs it.
  private void retire(Lease which) {
    which.isRetired = true;
    if (lease == which) {
      lease = null;
    }
    if (!which.isOver && on(which).isEmpty()) {
      which.isOver = true;
      revoke(which);
    }
  }

  private void revoke(Lease which) {
    process.call(
        "Lease/LeaseRevoke",
        LeaseRevokeRequest.newBuilder().setID(which.id).build(),
        LeaseRevokeResponse.parser(),
        answer -> {},
        why -> {
          if (!why.equals(Failure.LEASE_NOT_FOUND.text())) {
            process.later(draw.delay(STEP), () -> revoke(which));
          }
        });
  }

  // Locks

  private enum State {
    WAITING,
    HELD,
    /// The lock is held until the client has got another one.
    DONE,
    LEFT
  }

  /// An attempt to get a lock, with a key of its own. The first key of the queue holds the lock.
  /// Its create revision is the fencing token.
  private final class Attempt {
    final String lock;
    final Lease lease;
    State state = State.WAITING;

    private final String prefix;
    private final String key;
    private final LockHistory.Acquisition seen;

    /// 0: unknown.
    private long token;

    /// The start revision of the watch of the nearest earlier key; 0: none.
    private long awaitedFrom;

    private boolean hasWaited;

    private @Nullable WatchCall watch;

    /// The put may still take effect after a deletion.
    private boolean mayReappear;

    Attempt(String lock, Lease lease) {
      this.lock = lock;
      this.lease = lease;
      this.prefix = LockWire.prefix(lock);
      this.key = prefix + Long.toHexString(lease.id) + "-" + ++lease.keys;
      this.seen = history.begin(lock, key);
    }

    void join() {
      others.mayBeWritten(key, 2, now()); // and deleted
      if (waitsAtNode && draw.chance(0.5)) {
        process.call(
            "quorate.v1.Queues/Enter",
            LockWire.enter(prefix, key, lease.id, draw.delay(STEP) / MILLISECOND),
            PlaceResponse.parser(),
            this::onEntered,
            why -> leave());
        return;
      }
      process.call(
          "KV/Txn",
          LockWire.join(key, lease.id),
          TxnResponse.parser(),
          this::onJoined,
          why -> leave());
    }

    private void onJoined(TxnResponse answer) {
      check(answer.getSucceeded(), "C6", "key %s existed before it was put", key);
      token = answer.getHeader().getRevision();
      seen.onToken(token);
      find(token);
    }

    private void onEntered(PlaceResponse place) {
      token = place.getCreated();
      if (token > 0) {
        seen.onToken(token);
        hasWaited = !place.getFirst();
      }
      onTurn(place);
    }

    /// Reads the place in the queue.
    ///
    /// @param revision the state must contain it; 0 for the current state
    private void find(long revision) {
      if (state == State.WAITING) {
        var level =
            revision > 0
                ? new Consistency(Consistency.Level.EVENTUAL, revision, 0)
                : Consistency.LINEARIZABLE;
        process.call(
            "KV/Txn",
            new Rpc.Metadata(false, level),
            LockWire.find(prefix, key, token),
            TxnResponse.parser(),
            this::onFound,
            why -> process.later(draw.delay(STEP), () -> find(revision)));
      }
    }

    private void onFound(TxnResponse answer) {
      if (state != State.WAITING) {
        return;
      } else if (answer.getResponses(0).getResponseRange().getKvsCount() == 0) {
        world.coverage().record("place in a queue lost");
        seen.onMissing(answer.getHeader().getRevision());
        lose();
      } else {
        onPlace(answer);
      }
    }

    /// @param answer to [LockWire#find]
    private void onPlace(TxnResponse answer) {
      long revision = answer.getHeader().getRevision();
      var before = answer.getResponses(1).getResponseRange().getKvsList().stream().findFirst();
      seen.onPlace(before.map(KeyValue::getCreateRevision).orElse(0L), revision);
      if (state == State.WAITING && before.isEmpty()) {
        if (hasWaited) {
          world.coverage().record("lock passed on");
        }
        hold();
      } else if (state == State.WAITING) {
        hasWaited = true;
        if (waitsAtNode) {
          awaitTurn();
          return;
        }
        awaitedFrom = revision + 1;
        awaitDeletion(before.get().getKey().toStringUtf8(), awaitedFrom);
      }
    }

    /// Waits at any node until the key is the first, and then at another one.
    private void awaitTurn() {
      if (state == State.WAITING) {
        process.call(
            "quorate.v1.Queues/Await",
            LockWire.await(prefix, key, token, draw.delay(STEP) / MILLISECOND),
            PlaceResponse.parser(),
            this::onTurn,
            why -> process.later(draw.delay(STEP), this::awaitTurn));
      }
    }

    private void onTurn(PlaceResponse place) {
      long revision = place.getHeader().getRevision();
      if (state != State.WAITING) {
        return;
      } else if (place.getCreated() == 0) {
        seen.onMissing(revision);
        lose();
      } else if (place.getFirst()) {
        seen.onPlace(0, revision);
        if (hasWaited) {
          world.coverage().record("lock passed on by a node");
        }
        hold();
      } else {
        awaitTurn();
      }
    }

    /// Watches a key at any node, and continues at another one if the node goes.
    private void awaitDeletion(String earlier, long from) {
      if (state == State.WAITING && awaitedFrom == from) {
        if (watch == null || !watch.isUp()) {
          watch =
              process.watch(LockWire.watch(earlier, from), revision -> onDeletion(from, revision));
        }
        process.later(draw.delay(STEP), () -> awaitDeletion(earlier, from));
      }
    }

    private void onDeletion(long from, long revision) {
      if (awaitedFrom == from) {
        endWatch();
        find(revision);
      }
    }

    private void endWatch() {
      awaitedFrom = 0;
      if (watch != null) {
        watch.tell(StreamRpc.Requests::onCancel);
        watch = null;
      }
    }

    private void hold() {
      state = State.HELD;
      trust();
      work(draw.below(4));
    }

    void trust() {
      if (state == State.HELD || state == State.DONE) {
        seen.onTrust(now(), process.clock().trueTimeOf(lease.trustedUntil));
      }
    }

    /// Does guarded operations, and then releases the lock.
    private void work(int operations) {
      if (operations > 0) {
        if (draw.chance(0.3)) {
          process.pause(draw.delay(lease.ttlNanos));
        }
        process.later(draw.delay(STEP), () -> operate(operations));
      } else if (state == State.HELD || state == State.DONE) {
        boolean isNeeded = attempts.stream().anyMatch(each -> each.lock.compareTo(lock) > 0);
        if (isNeeded) {
          state = State.DONE;
          process.later(draw.delay(STEP), () -> work(0));
        } else {
          leave();
        }
      }
    }

    private void operate(int operations) {
      if (state != State.HELD) {
        return;
      }
      var data = LockWire.data(lock);
      boolean writes = draw.chance(0.6);
      if (writes) {
        others.mayBeWritten(data, 1, now());
      }
      process.call(
          "KV/Txn",
          writes ? LockWire.write(data, key, token) : LockWire.read(data, key, token),
          TxnResponse.parser(),
          answer -> {
            onOperation(answer, writes);
            work(operations - 1);
          },
          why -> work(operations - 1));
    }

    private void onOperation(TxnResponse answer, boolean writes) {
      long revision = answer.getHeader().getRevision();
      if (!answer.getSucceeded()) {
        world.coverage().record("guarded operation refused");
        seen.onMissing(revision);
        lose();
      } else if (writes) {
        history.onWrite(key, revision);
      } else {
        seen.onGuarded(revision);
        for (var kv : answer.getResponses(0).getResponseRange().getKvsList()) {
          history.onWrite(kv.getValue().toStringUtf8(), kv.getModRevision());
        }
      }
    }

    void onLeaseEnd() {
      // If the outcome of the put is unknown, the answer still comes.
      if (token > 0) {
        lose();
      }
    }

    /// The key has gone, although the client has not deleted it.
    private void lose() {
      if (state != State.LEFT) {
        seen.onLoss(now(), process.clock().getAsLong() < lease.trustedUntil);
        stop();
        end();
      }
    }

    /// Releases the lock, or leaves its queue.
    void leave() {
      if (state != State.LEFT) {
        seen.onRelease(now());
        stop();
        mayReappear = token == 0;
        if (mayReappear) {
          retire(lease);
        }
        delete();
      }
    }

    private void stop() {
      state = State.LEFT;
      endWatch();
    }

    private void delete() {
      process.call(
          "KV/DeleteRange",
          LockWire.delete(key),
          DeleteRangeResponse.parser(),
          answer -> {
            seen.onMissing(answer.getHeader().getRevision());
            end();
            if (mayReappear && !lease.isOver) {
              process.later(draw.delay(SECOND), this::delete);
            }
          },
          why -> process.later(draw.delay(STEP), this::delete));
    }

    private void end() {
      seen.onEnd();
      attempts.remove(this);
      if (lease.isRetired) {
        retire(lease);
      }
      endLease();
    }
  }
}
