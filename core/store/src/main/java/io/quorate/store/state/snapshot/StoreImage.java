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
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.LivePositions;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.VersionSum;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An image in the [ImageFormat], read from an engine snapshot.
public final class StoreImage extends EngineImage {
  private final ImageFormat.Head head;
  private final LivePositions live;
  private Records records;
  private RetainedChanges content;

  /// The count and total size of the image's changes, if the store knows them without reading the
  /// changes.
  private final @Nullable VersionSum knownChanges;

  private final PieceChain chain = new PieceChain();

  /// The progress through the image: `count` is the number of changes read or skipped so far, and
  /// `position` is the byte offset after all items read or skipped.
  private long count;

  private long position;

  /// The byte offset in the image at which the current piece should end. The piece ends with the
  /// first item that reaches this offset, so the number of pieces follows from the total length of
  /// the items.
  private long pieceEnd;

  /// The position of the image's end marker; -1 until the image has been measured.
  private long measuredEnd = -1;

  /// Creates an image of the store that an engine snapshot contains.
  ///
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
    boolean isAsStored = content.retainsAllStored() && state.keys().pending().isEmpty();
    this.knownChanges = isAsStored ? Meta.versionSum(snapshot) : null;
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

  @Override
  public Durable at() {
    return head.at();
  }

  /// Does one step of measuring the image's length, before its first piece is read. The step reads
  /// no value from a value file, and no change at all if the store knows the total size of the
  /// changes. Must not be called on the loop.
  ///
  /// @param stepBytes about how much of the image the step skips
  /// @param pieceBytes the argument of each later call of [#next]
  /// @return the length, or null if further steps are needed
  synchronized @Nullable Length measure(long stepBytes, int pieceBytes) {
    if (isClosed()) {
      return null;
    }
    var out = new WireWriter();
    addHeadIfFirst(out);
    for (long end = position + stepBytes; position < end; ) {
      if (out.length() > 0 || records.writeNext(out)) {
        position += out.length();
        out.clear();
      } else if (knownChanges != null) {
        long changes = knownChanges.count();
        return endMeasuring(position + changes + knownChanges.listedBytes(), changes, pieceBytes);
      } else if (content.next(live)) {
        count++;
        position += 1 + VersionSum.listedBytes(content.mod(), content.sub(), content.length());
      } else {
        return endMeasuring(position, count, pieceBytes);
      }
    }
    return null;
  }

  /// The measured size of an image: the number of its pieces, and their total length in bytes.
  record Length(long pieces, long bytes) {}

  private Length endMeasuring(long end, long changes, int pieceBytes) {
    records.close();
    records = new Records(snapshot);
    if (knownChanges == null) {
      content.close();
      content = content(StoreView.of(snapshot));
    }
    count = 0;
    position = 0;
    measuredEnd = end;
    long pieces = end / pieceBytes + 1;
    return new Length(
        pieces, pieces * PieceChain.HEAD + end + 1 + WireWriter.varintLength(changes));
  }

  private void addHeadIfFirst(WireWriter out) {
    if (position == 0) {
      ImageFormat.Head.CODEC.write(head, out);
    }
  }

  /// Returns the next piece of the image. A piece has no items if a large item in an earlier piece
  /// already extends past the offset at which this piece should end.
  @Override
  public synchronized @Nullable Bytes next(int bytes) {
    if (chain.hasEnded() || isClosed()) {
      return null;
    }
    pieceEnd += bytes;
    var out = chain.begin((int) Math.max(0, pieceEnd - position));
    long start = position - PieceChain.HEAD;
    addHeadIfFirst(out);
    boolean hasMore = true;
    while (hasMore && start + out.length() < pieceEnd) {
      hasMore = records.writeNext(out) || addChange(out);
    }
    position = start + out.length();
    if (measuredEnd >= 0 && (hasMore ? position > measuredEnd : position != measuredEnd)) {
      throw EngineException.damage("the versions of the store differ from their recorded length");
    }
    if (!hasMore) {
      out.u8(ImageFormat.END);
      out.varint(count);
    }
    return chain.end(out, !hasMore);
  }

  /// Writes the next change of the image to `out`, and returns false if no change is left.
  private boolean addChange(WireWriter out) {
    if (!content.next(live)) {
      return false;
    }
    count++;
    out.u8(ImageFormat.CHANGE);
    out.varint(content.mod());
    out.varint(content.sub());
    out.bytes(content.keyValue());
    return true;
  }

  /// Iterates over the stored records of leases, sessions, answers, transactions and users, in the
  /// order in which an image lists them.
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

    /// Writes the next record to `out`, and returns false if no record is left.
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
        int withLease = session.salt() == 0 ? ImageFormat.SESSION : ImageFormat.SALTED_SESSION;
        out.u8(session.isAdmin() ? ImageFormat.ADMIN_SESSION : withLease);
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
