package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.services.groups.ReplicatedMemory;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.zookeeper.TreeCommand;
import io.quorate.store.zookeeper.TreeSession;
import io.quorate.store.zookeeper.wire.ConnectRequest;

/// Opens the session of a connection, or reconnects to it. Both go through the log as commands. So
/// when the node answers, it has applied all that the client has seen at other nodes.
///
/// A session keeps its password when its client reconnects.
final class SessionHandshake {
  /// The maximum number of sessions, because each stays on the heap of every replica. Sessions that
  /// are still being opened can take the number above this.
  static final int MAX_SESSIONS = 100_000;

  private static final int SECRET_BYTES = ConnectRequest.PASSWORD_BYTES - Integer.BYTES;

  private final ServedGroup served;
  private final ConnectRequest request;
  private final long session;
  private final Bytes password;

  SessionHandshake(ServedGroup served, ConnectRequest request) {
    this.served = served;
    this.request = request;
    var random = served.node().random();
    if (isNew()) {
      var drawn = new byte[ConnectRequest.PASSWORD_BYTES];
      random.nextBytes(drawn);
      this.password = Bytes.of(drawn);
      // The session's id is positive, because ZooKeeper's clients interpret some negative ephemeral
      // owners as the markers of containers and of znodes with a TTL.
      this.session = random.nextLong(1, Long.MAX_VALUE);
    } else {
      this.password = request.password();
      this.session = request.session();
    }
  }

  boolean isNew() {
    return request.session() == 0;
  }

  long session() {
    return session;
  }

  boolean exceedsLimit() {
    return isNew()
        && (served.store().leases().ttls().size() >= MAX_SESSIONS
            || !served.mayGrow(ReplicatedMemory.Kind.LEASES));
  }

  TreeCommand command(TreeService.Settings settings) {
    int timeout =
        Math.clamp(
            request.timeoutMillis(),
            TreeService.Settings.MIN_TIMEOUT_MILLIS,
            settings.maxTimeoutMillis());
    return isNew()
        ? new TreeCommand.Open(session, hash(password), timeout)
        : new TreeCommand.Reconnect(session, hash(password), hash(secret()));
  }

  /// Returns the secret part of the session's password. See [TreeCommand.Reconnect#secretHash].
  private Bytes secret() {
    boolean hasUsualLength = password.length() == ConnectRequest.PASSWORD_BYTES;
    return hasUsualLength ? password.slice(0, SECRET_BYTES) : password;
  }

  /// Hashes a secret together with the ids of the cluster and the group. So a session counts as
  /// expired in a restored tree. That is necessary, because such a tree may lack writes that the
  /// session's client has seen.
  private Bytes hash(Bytes secret) {
    var text = new WireWriter();
    text.u64(served.node().members().cluster());
    text.u64(served.store().origin());
    text.u32(served.group().number());
    text.raw(secret);
    return Bytes.of(SnapshotFormat.digest().digest(text.toBytes().array()));
  }

  static TreeSession resultOf(Outcome.Done done) {
    try {
      return TreeSession.CODEC.decode(done.body());
    } catch (MalformedException e) {
      throw new IllegalStateException("the store returned an invalid session: " + done.body(), e);
    }
  }

  void accept(TreeSession granted, WireWriter out) {
    request.accept(granted.timeoutMillis(), session, password, out);
  }

  void refuse(WireWriter out) {
    request.refuse(out);
  }
}
