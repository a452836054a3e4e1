package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.lease.Lease;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.etcd.session.StoredAnswer;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Version;
import org.jspecify.annotations.Nullable;

/// Reads and validates the pieces of an image.
final class ImageReader {
  /// Receives the content of an image.
  interface Sink {
    void lease(long id, long ttlSeconds);

    /// Receives a lease with the tick count at which it started.
    default void lease(long id, Lease lease) {
      lease(id, lease.ttlSeconds());
    }

    void session(long id, SessionState state);

    void answer(long session, long number, Settled answer);

    void transaction(TransactionRecord record);

    /// Receives a record about users and roles.
    void auth(Bytes key, Bytes value);

    /// Receives one change of a key. The changes arrive in the order of their revisions.
    void change(Version version, Bytes key, Bytes keyValue);
  }

  private final Sink content;
  private ImageFormat.@Nullable Head head;
  private boolean ended;
  private long count;
  private final PieceChain chain = new PieceChain();
  private long lastMod = -1;
  private int lastSub;

  ImageReader(Sink content) {
    this.content = content;
  }

  /// Validates the next piece of the image, and passes its content to the sink.
  ///
  /// @throws MalformedException if `piece` is not the next piece of an image. The sink may already
  ///   have received a part of it
  void add(Bytes piece) throws MalformedException {
    chain.read(piece, this::read);
  }

  private boolean read(WireReader in) throws MalformedException {
    if (head == null) {
      head = ImageFormat.Head.CODEC.read(in);
    }
    while (in.remaining() > 0) {
      item(in, head.revisions().newest());
    }
    return ended;
  }

  /// Checks that the whole image has been read, and returns its header.
  ///
  /// @throws MalformedException if pieces are missing
  ImageFormat.Head end() throws MalformedException {
    if (head == null || !ended) {
      throw new MalformedException("the snapshot is incomplete");
    }
    return head;
  }

  /// The directory of groups in the image; empty until the first piece has been read.
  GroupDirectory groups() {
    return head == null ? GroupDirectory.EMPTY : head.groups();
  }

  boolean hasBegun() {
    return head != null;
  }

  boolean hasEnded() {
    return ended;
  }

  /// The feature level of the image; 0 before its first piece.
  long featureLevel() {
    return head == null ? 0 : head.featureLevel();
  }

  /// The number of changes read from the image so far.
  long count() {
    return count;
  }

  private void item(WireReader in, long newest) throws MalformedException {
    if (ended) {
      throw new MalformedException("the snapshot has data after its end");
    }
    int kind = in.u8();
    switch (kind) {
      case ImageFormat.CHANGE -> change(in, newest);
      case ImageFormat.LEASE -> content.lease(in.u64(), in.count());
      case ImageFormat.STARTED_LEASE -> content.lease(in.u64(), new Lease(in.count(), in.count()));
      case ImageFormat.SESSION ->
          content.session(in.u64(), new SessionState(in.u64(), in.count(), 0, 0));
      case ImageFormat.SALTED_SESSION ->
          content.session(in.u64(), new SessionState(in.u64(), in.count(), in.u64(), 0));
      case ImageFormat.ADMIN_SESSION ->
          content.session(in.u64(), new SessionState(in.u64(), in.count(), in.u64(), in.count()));
      case ImageFormat.ANSWER -> content.answer(in.u64(), in.count(), StoredAnswer.CODEC.read(in));
      case ImageFormat.TRANSACTION -> content.transaction(TransactionRecord.CODEC.read(in));
      case ImageFormat.AUTH -> content.auth(in.bytes(), in.bytes());
      case ImageFormat.END -> {
        ended = true;
        long claimed = in.count();
        if (claimed != count) {
          throw new MalformedException(
              "the snapshot has %s changes instead of %s".formatted(count, claimed));
        }
      }
      default -> throw new MalformedException("the snapshot has an unknown item of kind " + kind);
    }
  }

  private void change(WireReader in, long newest) throws MalformedException {
    long mod = in.count();
    int sub = (int) in.count();
    var keyValue = in.bytes();
    var version = KeyValues.version(keyValue, sub);
    var key = KeyValues.key(keyValue);
    boolean follows = mod > lastMod || (mod == lastMod && sub > lastSub);
    if (!follows || mod > newest || version.mod() != mod || key.isEmpty()) {
      throw new MalformedException("the snapshot has an invalid change: " + version);
    }
    lastMod = mod;
    lastSub = sub;
    count++;
    content.change(version, key, keyValue);
  }
}
