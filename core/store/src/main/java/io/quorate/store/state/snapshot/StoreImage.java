package io.quorate.store.state.snapshot;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.replica.StateMachine.Durable;
import io.quorate.replica.StateMachine.Image;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.SessionState;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.StoredAnswer;
import io.quorate.store.storage.mvcc.StoredAuth;
import io.quorate.store.storage.mvcc.StoredLeases;
import io.quorate.store.storage.mvcc.StoredSessions;
import io.quorate.store.storage.mvcc.StoredTransactions;
import io.quorate.store.storage.mvcc.TransactionRecord;
import org.jspecify.annotations.Nullable;

/// An image in the [ImageFormat], read from an engine snapshot.
public final class StoreImage implements Image {
  private final Engine.Snapshot snapshot;
  private final ImageFormat.Head head;
  private StoredLeases leases;
  private StoredSessions sessions;
  private StoredTransactions transactions;
  private StoredAuth auth;
  private RetainedChanges content;

  private @Nullable SharedEngine user;
  private boolean begun;
  private boolean ended;
  private boolean closed;
  private long count;
  private PieceChain chain = new PieceChain();

  public StoreImage(Engine.Snapshot snapshot) {
    this.snapshot = snapshot;
    var state = StoreView.of(snapshot);
    this.head =
        new ImageFormat.Head(
            Meta.applied(snapshot),
            state.revisions(),
            Meta.nodes(snapshot),
            Meta.lessorship(snapshot),
            Meta.alarms(snapshot),
            Meta.origin(snapshot),
            Meta.featureLevel(snapshot),
            Meta.groups(snapshot),
            Meta.plan(snapshot),
            Meta.loadProgress(snapshot),
            Meta.leaseTicks(snapshot));
    require(
        head.at().appliedCommands() == 0, "the engine contains a part of an entry: %s", head.at());
    this.leases = new StoredLeases(snapshot);
    this.sessions = new StoredSessions(snapshot);
    this.transactions = new StoredTransactions(snapshot);
    this.auth = new StoredAuth(snapshot);
    this.content = content(state);
  }

  private RetainedChanges content(StoreView state) {
    return new RetainedChanges(
        state.keys(), state.revisions(), Meta.purgeProgress(snapshot), 0, Keys.NEWEST);
  }

  public ImageFormat.Head head() {
    return head;
  }

  /// Starts again with the first piece. The pieces will be the same. Not for the loop.
  synchronized void rewind() {
    if (closed) {
      return;
    }
    leases.close();
    sessions.close();
    transactions.close();
    auth.close();
    content.close();
    leases = new StoredLeases(snapshot);
    sessions = new StoredSessions(snapshot);
    transactions = new StoredTransactions(snapshot);
    auth = new StoredAuth(snapshot);
    content = content(StoreView.of(snapshot));
    begun = false;
    ended = false;
    count = 0;
    chain = new PieceChain();
  }

  /// Keeps the engine open until this image is closed.
  public StoreImage using(SharedEngine engine) {
    engine.retain();
    user = engine;
    return this;
  }

  @Override
  public Durable at() {
    return head.at();
  }

  // Synchronized, because a node that stops closes its images while the reader may use them.

  @Override
  public synchronized @Nullable Bytes next(int bytes) {
    if (ended || closed) {
      return null;
    }
    var out = chain.begin(bytes);
    if (!begun) {
      begun = true;
      ImageFormat.Head.CODEC.write(head, out);
    }
    do {
      addItem(out);
    } while (!ended && out.length() < bytes);
    return chain.end(out, ended);
  }

  private void addItem(WireWriter out) {
    if (leases.next()) {
      var lease = leases.lease();
      out.u8(lease.start() == 0 ? ImageFormat.LEASE : ImageFormat.STARTED_LEASE);
      out.u64(leases.id());
      out.varint(lease.ttlSeconds());
      if (lease.start() > 0) {
        out.varint(lease.start());
      }
    } else if (sessions.next()) {
      sessions.pass(new SessionWriter(out));
    } else if (transactions.next()) {
      out.u8(ImageFormat.TRANSACTION);
      TransactionRecord.CODEC.write(transactions.record(), out);
    } else if (auth.next()) {
      out.u8(ImageFormat.AUTH);
      out.bytes(auth.key());
      out.bytes(auth.value());
    } else if (content.next()) {
      count++;
      out.u8(ImageFormat.CHANGE);
      out.varint(content.mod());
      out.varint(content.sub());
      out.bytes(content.keyValue());
    } else {
      ended = true;
      out.u8(ImageFormat.END);
      out.varint(count);
    }
  }

  private record SessionWriter(WireWriter out) implements StoredSessions.Sink {
    @Override
    public void session(long id, SessionState state) {
      out.u8(ImageFormat.SESSION);
      out.u64(id);
      SessionState.CODEC.write(state, out);
    }

    @Override
    public void answer(long session, long number, Settled answer) {
      out.u8(ImageFormat.ANSWER);
      out.u64(session);
      out.varint(number);
      StoredAnswer.CODEC.write(answer, out);
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      leases.close();
      sessions.close();
      transactions.close();
      auth.close();
      content.close();
      snapshot.close();
      if (user != null) {
        user.release();
      }
    }
  }
}
