package io.quorate.store.state.snapshot;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.Directory;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.restore.LoadProgress;
import io.quorate.store.cluster.users.AuthRecords;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.lease.Lease;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.etcd.session.StoredAnswer;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.LivePositions;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An image in the [ImageFormat], read from an engine snapshot.
public final class StoreImage extends EngineImage {
  private final ImageFormat.Head head;
  private final LivePositions live;
  private Records records;
  private RetainedChanges content;

  private boolean begun;
  private boolean ended;
  private long count;

  /// The length of the values that the present piece leaves out.
  private int skippedBytes;

  private PieceChain chain = new PieceChain();

  /// @param raise maps the store's revisions to those of the image. The image leaves out the
  ///   versions that are compacted according to the new revisions
  public StoreImage(Engine.Snapshot snapshot, UnaryOperator<Meta.Revisions> raise) {
    super(snapshot);
    var state = StoreView.of(snapshot);
    var revisions = raise.apply(state.revisions());
    this.head =
        new ImageFormat.Head(
            Meta.applied(snapshot),
            revisions,
            Directory.storedNodes(snapshot),
            Leases.LESSORSHIP.get(snapshot, Lessorship.NONE),
            Alarms.stored(snapshot),
            Meta.origin(snapshot),
            revisions.neededLevel(Meta.featureLevel(snapshot)),
            Directory.GROUPS.get(snapshot, GroupDirectory.EMPTY),
            Directory.PLAN.get(snapshot, ClusterPlan.NONE),
            LoadProgress.RECORD.get(snapshot, LoadProgress.NOTHING),
            Leases.TICKS.get(snapshot, 0L),
            Following.RECORD.get(snapshot, Following.NONE));
    require(
        head.at().appliedCommands() == 0, "the engine contains a part of an entry: %s", head.at());
    this.records = new Records(snapshot);
    this.content = content(state);
    this.live = new LivePositions(state.keys(), head.revisions().compacted());
  }

  private RetainedChanges content(StoreView state) {
    return new RetainedChanges(
        state.keys(),
        state.keys().scanChanges(0, 0),
        head.revisions(),
        Meta.purgeProgress(snapshot),
        Keys.NEWEST);
  }

  public ImageFormat.Head head() {
    return head;
  }

  /// Starts again with the first piece. The pieces will be the same. Must not be called on the
  /// loop.
  synchronized void rewind() {
    if (isClosed()) {
      return;
    }
    records.close();
    content.close();
    records = new Records(snapshot);
    content = content(StoreView.of(snapshot));
    begun = false;
    ended = false;
    count = 0;
    chain = new PieceChain();
  }

  @Override
  public Durable at() {
    return head.at();
  }

  @Override
  public synchronized @Nullable Bytes next(int bytes) {
    return ended || isClosed() ? null : chain.end(nextItems(bytes, false), ended);
  }

  /// Skips the piece that [#next] would return, without reading its values from their files. Call
  /// [#rewind] before reading a piece again.
  ///
  /// @return its length; 0 at the end
  synchronized int skip(int bytes) {
    return ended || isClosed() ? 0 : nextItems(bytes, true).length() + skippedBytes;
  }

  private WireWriter nextItems(int bytes, boolean skipsValues) {
    var out = chain.begin(skipsValues ? 0 : bytes);
    skippedBytes = 0;
    if (!begun) {
      begun = true;
      ImageFormat.Head.CODEC.write(head, out);
    }
    do {
      addItem(out, skipsValues);
    } while (!ended && out.length() + skippedBytes < bytes);
    return out;
  }

  private void addItem(WireWriter out, boolean skipsValue) {
    if (records.writeNext(out)) {
      return;
    }
    if (content.next(live)) {
      count++;
      out.u8(ImageFormat.CHANGE);
      out.varint(content.mod());
      out.varint(content.sub());
      if (skipsValue) {
        out.varint(content.length());
        skippedBytes += content.length();
      } else {
        out.bytes(content.keyValue());
      }
    } else {
      ended = true;
      out.u8(ImageFormat.END);
      out.varint(count);
    }
  }

  /// The records of the subjects, in the order of an image.
  private static final class Records {
    private final RecordType<Lease>.Scan leases;
    private final RecordType<SessionState>.Scan sessions;
    private final RecordType<Settled>.Scan answers;
    private final RecordType<TransactionRecord>.Scan transactions;
    private final RecordType<Bytes>.Scan auth;

    Records(EngineView view) {
      leases = Lease.RECORDS.scan(view);
      sessions = SessionState.RECORDS.scan(view);
      answers = StoredAnswer.RECORDS.scan(view);
      transactions = TransactionRecord.RECORDS.scan(view);
      auth = AuthRecords.RECORDS.scan(view);
    }

    /// @return false if no record is left
    boolean writeNext(WireWriter out) {
      if (leases.next()) {
        var lease = leases.value();
        out.u8(lease.start() == 0 ? ImageFormat.LEASE : ImageFormat.STARTED_LEASE);
        out.u64(leases.number(0));
        out.varint(lease.ttlSeconds());
        if (lease.start() > 0) {
          out.varint(lease.start());
        }
      } else if (sessions.next()) {
        var session = sessions.value();
        out.u8(session.salt() == 0 ? ImageFormat.SESSION : ImageFormat.SALTED_SESSION);
        out.u64(sessions.number(0));
        SessionState.CODEC.write(session, out);
      } else if (answers.next()) {
        out.u8(ImageFormat.ANSWER);
        out.u64(answers.number(0));
        out.varint(answers.number(1));
        StoredAnswer.CODEC.write(answers.value(), out);
      } else if (transactions.next()) {
        out.u8(ImageFormat.TRANSACTION);
        TransactionRecord.CODEC.write(transactions.value(), out);
      } else if (auth.next()) {
        out.u8(ImageFormat.AUTH);
        out.bytes(auth.key().from(1));
        out.bytes(auth.value());
      } else {
        return false;
      }
      return true;
    }

    void close() {
      leases.close();
      sessions.close();
      answers.close();
      transactions.close();
      auth.close();
    }
  }

  @Override
  void closeCursors() {
    live.close();
    records.close();
    content.close();
  }
}
