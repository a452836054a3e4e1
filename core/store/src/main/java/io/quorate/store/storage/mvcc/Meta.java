package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Point;
import io.quorate.journal.FormatException;
import io.quorate.replica.StateMachine.Durable;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads and writes the store's metadata in [Engine.Family#META].
public final class Meta {
  /// @param newest the revision of the last write that changed something; 1 if there was none
  ///   (etcd-1)
  /// @param compacted older versions are discarded; -1 if nothing was compacted (etcd-90)
  public record Revisions(long newest, long compacted) {
    static final Revisions FIRST = new Revisions(1, -1);

    public static final Codec<Revisions> CODEC =
        Codec.of(
            (revisions, out) -> {
              out.varint(revisions.newest);
              out.varint(revisions.compacted);
            },
            in -> new Revisions(in.count(), in.varint()));
  }

  /// Progress of deleting compacted versions.
  ///
  /// @param done the last compaction whose discarded versions are all deleted
  /// @param target the compaction in progress; equal to `done` if there is none
  /// @param mod revision at which its walk over the changes continues
  /// @param sub position within that revision
  public record PurgeProgress(long done, long target, long mod, int sub) {
    static final PurgeProgress NOTHING = upTo(-1);

    public static PurgeProgress upTo(long compacted) {
      return new PurgeProgress(compacted, compacted, 0, 0);
    }

    static final Codec<PurgeProgress> CODEC =
        Codec.of(
            (removed, out) -> {
              out.varint(removed.done);
              out.varint(removed.target);
              out.varint(removed.mod);
              out.varint(removed.sub);
            },
            in -> new PurgeProgress(in.varint(), in.varint(), in.count(), (int) in.count()));
  }

  /// How much of a snapshot the store of a restored group has got.
  ///
  /// @param parts the number of parts so far
  /// @param lastSub the position of the last change within its revision
  public record LoadProgress(long parts, int lastSub, boolean isComplete) {
    /// No change follows at revision 1.
    public static final LoadProgress NOTHING = new LoadProgress(0, Integer.MAX_VALUE, false);

    public static final Codec<LoadProgress> CODEC =
        Codec.of(
            (progress, out) -> {
              out.varint(progress.parts);
              out.varint(progress.lastSub);
              out.bool(progress.isComplete);
            },
            in -> new LoadProgress(in.count(), (int) in.count(), in.bool()));
  }

  public static final Codec<Durable> APPLIED_CODEC =
      Codec.of(
          (applied, out) -> {
            Point.CODEC.write(applied.applied(), out);
            out.bytes(applied.metadata());
            out.varint(applied.appliedCommands());
          },
          in -> new Durable(Point.CODEC.read(in), in.bytes(), (int) in.count()));

  private static final Codec<Long> NUMBER_CODEC =
      Codec.of((number, out) -> out.varint(number), WireReader::count);

  /// A file with values.
  ///
  /// @param length the bytes of its complete records
  /// @param live the bytes of those that the engine points to
  public record ValueFile(long length, long live) {
    public static final ValueFile EMPTY = new ValueFile(0, 0);

    private static final Codec<ValueFile> CODEC =
        Codec.of(
            (file, out) -> {
              out.varint(file.length);
              out.varint(file.live);
            },
            in -> new ValueFile(in.count(), in.count()));
  }

  /// @param start see [io.quorate.store.etcd.command.LeaseTime]. It is stored only if it is not 0
  public record Lease(long ttlSeconds, long start) {
    private static final Codec<Lease> CODEC =
        Codec.of(
            (lease, out) -> {
              out.varint(lease.ttlSeconds);
              if (lease.start > 0) {
                out.varint(lease.start);
              }
            },
            in -> new Lease(in.count(), in.remaining() == 0 ? 0 : in.count()));
  }

  private Meta() {}

  public static long leaseTicks(EngineView view) {
    return read(view.get(Family.META, Layout.META_LEASE_TICKS), NUMBER_CODEC, 0L);
  }

  public static Revisions revisions(EngineView view) {
    return read(view.get(Family.META, Layout.META_REVISIONS), Revisions.CODEC, Revisions.FIRST);
  }

  public static PurgeProgress purgeProgress(EngineView view) {
    return read(
        view.get(Family.META, Layout.META_PURGE_PROGRESS),
        PurgeProgress.CODEC,
        PurgeProgress.NOTHING);
  }

  public static LoadProgress loadProgress(EngineView view) {
    return read(
        view.get(Family.META, Layout.META_LOAD_PROGRESS), LoadProgress.CODEC, LoadProgress.NOTHING);
  }

  public static Durable applied(EngineView view) {
    return read(view.get(Family.META, Layout.META_APPLIED), APPLIED_CODEC, Durable.NOTHING);
  }

  public static Durable durable(Engine engine) {
    return read(engine.durable(Layout.META_APPLIED), APPLIED_CODEC, Durable.NOTHING);
  }

  public static List<NodeEntry> nodes(EngineView view) {
    var nodes = new ArrayList<NodeEntry>();
    try (var cursor = view.cursor(Family.META, Layout.META_NODES, Layout.META_NODES_END)) {
      for (; cursor.isValid(); cursor.next()) {
        nodes.add(decode(cursor.value(), NodeEntry.CODEC));
      }
    }
    return nodes;
  }

  public static Lessorship lessorship(EngineView view) {
    return read(view.get(Family.META, Layout.META_LESSORSHIP), Lessorship.CODEC, Lessorship.NONE);
  }

  /// 0 if the store began empty.
  public static long origin(EngineView view) {
    return read(view.get(Family.META, Layout.META_ORIGIN), NUMBER_CODEC, 0L);
  }

  public static long featureLevel(EngineView view) {
    return read(view.get(Family.META, Layout.META_FEATURE_LEVEL), NUMBER_CODEC, 0L);
  }

  /// The sum of [Version#countedBytes] over all versions; empty if it is not stored.
  public static OptionalLong countedBytes(EngineView view) {
    var stored = view.get(Family.META, Layout.META_COUNTED_BYTES);
    return stored == null ? OptionalLong.empty() : OptionalLong.of(decode(stored, NUMBER_CODEC));
  }

  public static GroupDirectory groups(EngineView view) {
    return read(
        view.get(Family.META, Layout.META_GROUPS), GroupDirectory.CODEC, GroupDirectory.EMPTY);
  }

  public static ClusterPlan plan(EngineView view) {
    return read(view.get(Family.META, Layout.META_PLAN), ClusterPlan.CODEC, ClusterPlan.NONE);
  }

  /// The files with live values, by number.
  public static Map<Long, ValueFile> valueFiles(EngineView view) {
    var files = new TreeMap<Long, ValueFile>();
    try (var cursor =
        view.cursor(Family.META, Layout.META_VALUE_FILES, Layout.META_VALUE_FILES_END)) {
      for (; cursor.isValid(); cursor.next()) {
        files.put(
            Layout.valueFile(cursor.key()), read(cursor.value(), ValueFile.CODEC, ValueFile.EMPTY));
      }
    }
    return files;
  }

  public static List<Alarm> alarms(EngineView view) {
    var alarms = new ArrayList<Alarm>();
    try (var cursor = view.cursor(Family.META, Layout.META_ALARMS, Layout.META_ALARMS_END)) {
      for (; cursor.isValid(); cursor.next()) {
        alarms.add(Layout.alarm(cursor.key()));
      }
    }
    return alarms;
  }

  /// In the order of their numbers.
  public static List<PendingDelete> pendingDeletes(EngineView view) {
    var deletes = new ArrayList<PendingDelete>();
    var stored = view.get(Family.META, Layout.pendingDelete(0));
    while (stored != null) {
      deletes.add(decode(stored, PendingDelete.CODEC));
      stored = view.get(Family.META, Layout.pendingDelete(deletes.size()));
    }
    return deletes;
  }

  private static <T> T read(@Nullable Bytes stored, Codec<T> codec, T otherwise) {
    return stored == null ? otherwise : decode(stored, codec);
  }

  private static <T> T decode(Bytes stored, Codec<T> codec) {
    try {
      return codec.decode(stored);
    } catch (MalformedException e) {
      throw new EngineException("corrupt metadata of the store: " + e.getMessage(), e);
    }
  }

  /// Records the format version in an empty engine. In one with data, checks that this version
  /// supports its format and its feature level.
  public static void claim(Engine engine) {
    var stored = engine.get(Family.META, Layout.META_FORMAT);
    if (stored == null) {
      var batch = new Batch();
      putFeatureLevel(batch, 0);
      engine.write(batch);
    } else if (!stored.equals(format(0)) && !stored.equals(format(1))) {
      throw new FormatException(
          "the store", stored, Layout.FORMAT + " or " + Layout.FORMAT_WITH_LEVEL);
    }
    long level = featureLevel(engine);
    if (level > FeatureLevel.UNDERSTOOD) {
      throw FormatException.ofLevel("the store", level, FeatureLevel.UNDERSTOOD);
    }
  }

  /// Stores the feature level, and the format version that goes with it.
  public static void putFeatureLevel(Batch batch, long level) {
    batch.put(Family.META, Layout.META_FORMAT, format(level));
    if (level > 0) {
      batch.put(Family.META, Layout.META_FEATURE_LEVEL, NUMBER_CODEC.encode(level));
    }
  }

  private static Bytes format(long level) {
    return Bytes.utf8(Integer.toString(level == 0 ? Layout.FORMAT : Layout.FORMAT_WITH_LEVEL));
  }

  /// @param file null if it has no live value any more
  public static void putValueFile(Batch batch, long number, @Nullable ValueFile file) {
    if (file == null) {
      batch.remove(Family.META, Layout.valueFile(number));
    } else {
      batch.put(Family.META, Layout.valueFile(number), ValueFile.CODEC.encode(file));
    }
  }

  /// The store must have the level [FeatureLevel#ACCOUNTS]. An earlier version would write to it
  /// without counting.
  public static void putCountedBytes(Batch batch, long bytes) {
    batch.put(Family.META, Layout.META_COUNTED_BYTES, NUMBER_CODEC.encode(bytes));
  }

  public static void putApplied(Batch batch, Durable applied) {
    batch.put(Family.META, Layout.META_APPLIED, APPLIED_CODEC.encode(applied));
  }

  public static void putRevisions(Batch batch, Revisions revisions) {
    batch.put(Family.META, Layout.META_REVISIONS, Revisions.CODEC.encode(revisions));
  }

  public static void putPurgeProgress(Batch batch, PurgeProgress removed) {
    batch.put(Family.META, Layout.META_PURGE_PROGRESS, PurgeProgress.CODEC.encode(removed));
  }

  /// @param lease null to delete it
  public static void putLease(Batch batch, long id, @Nullable Lease lease) {
    put(batch, Layout.lease(id), lease == null ? null : Lease.CODEC.encode(lease));
  }

  static Lease lease(Bytes stored) {
    return decode(stored, Lease.CODEC);
  }

  public static void putLeaseTicks(Batch batch, long ticks) {
    put(batch, Layout.META_LEASE_TICKS, ticks == 0 ? null : NUMBER_CODEC.encode(ticks));
  }

  public static void putLessorship(Batch batch, Lessorship lessorship) {
    batch.put(Family.META, Layout.META_LESSORSHIP, Lessorship.CODEC.encode(lessorship));
  }

  public static void putOrigin(Batch batch, long origin) {
    if (origin != 0) {
      batch.put(Family.META, Layout.META_ORIGIN, NUMBER_CODEC.encode(origin));
    }
  }

  static SessionState session(Bytes stored) {
    return decode(stored, SessionState.CODEC);
  }

  static Settled answer(Bytes stored) {
    return decode(stored, StoredAnswer.CODEC);
  }

  /// @param state null to delete the session
  public static void putSession(Batch batch, long id, @Nullable SessionState state) {
    put(batch, Layout.session(id), state == null ? null : SessionState.CODEC.encode(state));
  }

  /// @param answer null to delete the answer
  public static void putAnswer(Batch batch, long session, long number, @Nullable Settled answer) {
    put(
        batch,
        Layout.answer(session, number),
        answer == null ? null : StoredAnswer.CODEC.encode(answer));
  }

  static TransactionRecord transaction(Bytes stored) {
    return decode(stored, TransactionRecord.CODEC);
  }

  /// @param record null to delete what is stored about the transaction
  public static void putTransaction(
      Batch batch, TransactionId id, @Nullable TransactionRecord record) {
    put(
        batch,
        Layout.transaction(id),
        record == null ? null : TransactionRecord.CODEC.encode(record));
  }

  /// @param value null to delete the record
  public static void putAuth(Batch batch, Bytes key, @Nullable Bytes value) {
    put(batch, Layout.auth(key), value);
  }

  /// @param delete null if all its changes are written
  static void putPendingDelete(Batch batch, int number, @Nullable PendingDelete delete) {
    put(
        batch,
        Layout.pendingDelete(number),
        delete == null ? null : PendingDelete.CODEC.encode(delete));
  }

  private static void put(Batch batch, Bytes key, @Nullable Bytes value) {
    if (value == null) {
      batch.remove(Family.META, key);
    } else {
      batch.put(Family.META, key, value);
    }
  }

  public static void putAlarm(Batch batch, Alarm alarm, boolean raised) {
    if (raised) {
      batch.put(Family.META, Layout.alarm(alarm), Bytes.EMPTY);
    } else {
      batch.remove(Family.META, Layout.alarm(alarm));
    }
  }

  public static void putGroups(Batch batch, GroupDirectory groups) {
    batch.put(Family.META, Layout.META_GROUPS, GroupDirectory.CODEC.encode(groups));
  }

  public static void putLoadProgress(Batch batch, LoadProgress progress) {
    if (!progress.equals(LoadProgress.NOTHING)) {
      batch.put(Family.META, Layout.META_LOAD_PROGRESS, LoadProgress.CODEC.encode(progress));
    }
  }

  public static void putPlan(Batch batch, ClusterPlan plan) {
    if (plan.hasBegun()) {
      batch.put(Family.META, Layout.META_PLAN, ClusterPlan.CODEC.encode(plan));
    }
  }

  /// @param node null to delete the entry
  public static void putNode(Batch batch, long id, @Nullable NodeEntry node) {
    put(batch, Layout.node(id), node == null ? null : NodeEntry.CODEC.encode(node));
  }
}
